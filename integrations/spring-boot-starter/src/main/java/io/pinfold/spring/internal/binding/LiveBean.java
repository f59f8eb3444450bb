package io.pinfold.spring.internal.binding;

import static java.util.Objects.requireNonNull;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;

/**
 * A bean with setters that follows the configuration. A change takes these steps:
 *
 * <ol>
 *   <li>A trial object is bound, because Spring Boot validates values only after it has set them.
 *   <li>Properties that have lost their settings are copied from that object, because the binder ignores them.
 *   <li>The bean is bound, except for its {@link KeptProperties}.
 *   <li>If the bean refuses that because it is in use, only its {@link ChangedProperties} are set.
 * </ol>
 *
 * <p>Changes are applied one at a time.
 */
public final class LiveBean {
    /** Runs Spring Boot's binder for this bean. */
    public interface Binding {
        /** Binds an object, with a handler around Spring Boot's own. */
        void bind(Object target, UnaryOperator<BindHandler> handler);
    }

    private final ConfigurationPropertyName prefix;
    private final Placeholders placeholders;
    private final Binding binding;
    private final BeanDefaults defaults;
    private final ChangedProperties changed;
    private final KeptProperties kept;
    /** The properties that the bean still has, although their settings are gone. */
    private final Set<ConfigurationPropertyName> deleted = new HashSet<>();
    /** The collections whose setters have carried over old elements. */
    private final Set<ConfigurationPropertyName> merging = new HashSet<>();

    /** Is created before the first binding of the bean. */
    public LiveBean(
            Object bean,
            ConfigurationPropertyName prefix,
            Environment environment,
            Placeholders placeholders,
            Binding binding) {
        this.prefix = prefix;
        this.placeholders = placeholders;
        this.binding = binding;
        this.defaults = new BeanDefaults(bean);
        this.changed = new ChangedProperties(environment, placeholders, prefix);
        this.kept = new KeptProperties(bean, prefix);
    }

    public ConfigurationPropertyName prefix() {
        return prefix;
    }

    @SuppressWarnings("ReferenceEquality")
    public boolean isFor(@Nullable Object bean) {
        return bean == defaults.bean();
    }

    /** Records a binding that Spring has made by itself, if its target was this bean. */
    public void afterFirstBinding(@Nullable Object target, BindingTrace trace) {
        if (isFor(target)) {
            kept.afterFirstBinding(trace);
        }
    }

    public void afterInitMethods() {
        kept.afterInitMethods();
    }

    /** Applies the present configuration, from which some properties were deleted. Throws an exception if it is rejected. */
    public void update(List<ConfigurationPropertyName> deletedProperties) {
        deletedProperties.stream().filter(prefix::isAncestorOf).forEach(deleted::add);
        kept.beforeChange();
        try {
            Object trialObject = defaults.newInstance();
            Rebinding trial = bindTrial(trialObject);
            trial.trace().emptySettings().stream().filter(kept::wasBound).forEach(deleted::add);
            for (ConfigurationPropertyName property : List.copyOf(deleted)) {
                deleted.remove(property);
                BeanProperty.copy(trialObject, defaults.bean(), property, prefix.getNumberOfElements());
            }
            Rebinding done = bindInUse(trial);
            if (done.kept().stream().anyMatch(kept::isOverwritten)) {
                done = bindInUse(trial); // a later setter builds on a kept property, and has now done so twice
            }
            if (merging.addAll(trial.findMergingSetters(done))) {
                done = bindInUse(trial);
            }
            kept.afterBinding(done.trace(), done.kept());
        } catch (RuntimeException rejected) {
            kept.afterRejection();
            throw rejected;
        }
    }

    private Rebinding bindTrial(Object trialObject) {
        try {
            return bind(trialObject, null, UnaryOperator.identity());
        } catch (RuntimeException rejected) {
            if (!(NestedExceptionUtils.getMostSpecificCause(rejected) instanceof BindValidationException)
                    || !kept.forgetAlteredIn(trialObject)) {
                throw rejected;
            }
            return bind(trialObject, null, UnaryOperator.identity());
        }
    }

    private Rebinding bindInUse(Rebinding trial) {
        try {
            Rebinding done = bind(defaults.bean(), trial, UnaryOperator.identity());
            changed.recordAll();
            return done;
        } catch (RuntimeException refusedInUse) {
            return bind(defaults.bean(), trial, changed::handler);
        }
    }

    private Rebinding bind(Object target, @Nullable Rebinding trial, UnaryOperator<BindHandler> outerHandler) {
        AtomicReference<Rebinding> used = new AtomicReference<>();
        binding.bind(target, parent -> {
            Rebinding handler =
                    new Rebinding(new BindingTrace(parent, placeholders), kept, target, trial, Set.copyOf(merging));
            used.set(handler);
            return outerHandler.apply(handler);
        });
        return requireNonNull(used.get(), "Spring Boot has not asked for a bind handler");
    }
}
