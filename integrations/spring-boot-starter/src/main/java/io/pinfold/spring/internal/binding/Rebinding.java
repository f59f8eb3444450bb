package io.pinfold.spring.internal.binding;

import io.pinfold.spring.internal.binding.PropertyLocator.Location;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * One binding after a change, of a bean or of its trial object. It skips the {@link KeptProperties}. It also gives the binder
 * copies of collections, because the binder empties and refills them while requests may be reading. Not thread-safe.
 */
final class Rebinding extends AbstractBindHandler {
    private final BindingTrace trace;
    private final KeptProperties properties;
    private final Object root;
    private final @Nullable Rebinding trial;
    private final Set<ConfigurationPropertyName> merging;
    private final Set<ConfigurationPropertyName> kept = new HashSet<>();
    /** What the getters of collections have returned. */
    private final Map<ConfigurationPropertyName, Object> originals = new HashMap<>();
    /** The unchanged collections of which there is no copy. Their setters get them as they are. */
    private final Set<ConfigurationPropertyName> reused = new HashSet<>();

    private final Map<ConfigurationPropertyName, CollectionReplacement> replacements = new HashMap<>();

    /**
     * Creates the handler.
     *
     * @param root the object that is bound
     * @param trial the binding of the trial object, unless this is that binding
     * @param merging the collections that are refilled in place, because their setters merge
     */
    Rebinding(
            BindingTrace trace,
            KeptProperties properties,
            Object root,
            @Nullable Rebinding trial,
            Set<ConfigurationPropertyName> merging) {
        super(trace);
        this.trace = trace;
        this.properties = properties;
        this.root = root;
        this.trial = trial;
        this.merging = merging;
    }

    BindingTrace trace() {
        return trace;
    }

    Set<ConfigurationPropertyName> kept() {
        return kept;
    }

    /** {@return the collections whose setters have carried over old elements in a binding of the bean with this trial} */
    Set<ConfigurationPropertyName> findMergingSetters(Rebinding done) {
        Set<ConfigurationPropertyName> found = new HashSet<>();
        done.replacements.forEach((name, replacement) -> {
            Object fresh = locateInUse(name) == null ? properties.valueOf(root, name) : null;
            if (replacement.hasMerged(properties.valueOf(done.root, name), fresh)) {
                found.add(name);
            }
        });
        return found;
    }

    @Override
    @SuppressWarnings("unchecked") // a copy has the class of the original
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        Supplier<T> getter = target.getValue();
        if (getter == null || context.getDepth() == 0 || !isCollection(target)) {
            return super.onStart(name, target, context);
        }
        return super.onStart(name, target.withSuppliedValue(() -> (T) toRefill(name, getter.get(), context)), context);
    }

    /** {@return the collection that the binder may refill, if any} The binder asks after it has read all elements. */
    private @Nullable Object toRefill(ConfigurationPropertyName name, @Nullable Object original, BindContext context) {
        if (original != null) {
            originals.put(name, original);
        }
        Location location = locateInUse(name);
        if (location == null || original == null) {
            return original;
        }
        trace.recordSetting(name, context);
        if (properties.keeps(location, trace)) {
            kept.add(name);
            return null;
        }
        if (trial != null && merging.contains(name)) {
            return original;
        }
        boolean isUnchanged = properties.isUnchanged(name, trace) && !properties.isOverwritten(name);
        // A setter that only adds to its collection relies on the binder to remove the old elements.
        boolean isReplaced = trial == null ? !isFinal(location) : trial.hasReplaced(name);
        if (!location.members().hasSetter() || !(isReplaced || (isUnchanged && original instanceof Set))) {
            return original;
        }
        Object copy = CollectionCopies.of(original);
        if (copy == null && isUnchanged && CollectionCopies.isOpaqueWrapper(original)) {
            reused.add(name);
            return null;
        }
        return copy == null ? original : copy;
    }

    private static boolean isFinal(Location location) {
        Field field = location.members().field();
        return field == null || Modifier.isFinal(field.getModifiers());
    }

    /** {@return whether the setter of a collection has stored the one that it was given} */
    @SuppressWarnings("ReferenceEquality")
    private boolean hasReplaced(ConfigurationPropertyName name) {
        Location location = properties.locate(root, name);
        return location != null && location.value() != originals.get(name);
    }

    /** The binder calls no setter for a result of null. */
    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        Location location = locateInUse(name);
        Object drawn = null;
        if (location != null) {
            trace.recordSetting(name, context);
            drawn = properties.drawnValue(name, trace);
        }
        Object value = super.onSuccess(name, target, context, Objects.requireNonNullElse(drawn, result));
        Object original = originals.get(name);
        if (original != null) {
            return collectionToSet(name, original, value);
        }
        if (location != null && !isConstructorParameter(target, location) && properties.keeps(location, trace)) {
            kept.add(name);
            return null;
        }
        return value;
    }

    @SuppressWarnings("ReferenceEquality")
    private @Nullable Object collectionToSet(ConfigurationPropertyName name, Object original, @Nullable Object bound) {
        Location location = properties.locate(root, name);
        boolean hasSetter = location != null && location.members().hasSetter();
        if (kept.contains(name)) {
            // With a result, the binder still calls the setter of the object that contains the collection.
            return hasSetter || properties.isAltered(name) ? null : original;
        }
        if (trial == null && hasSetter && bound == original && locateInUse(name) == null) {
            return Objects.requireNonNullElse(CollectionCopies.of(original), original); // so that a replacement shows
        }
        // With another class, the binder has created it because the original cannot be refilled.
        if (trial != null
                && hasSetter
                && bound != null
                && bound != original
                && bound.getClass() == original.getClass()) {
            replacements.put(name, new CollectionReplacement(original, bound, properties.isUnchanged(name, trace)));
        }
        return reused.contains(name) ? original : bound;
    }

    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        try {
            super.onFinish(name, target, context, result);
        } catch (RuntimeException invalid) {
            // The trial object has passed. Validators never see what init methods do, such as erasing a password.
            if (trial == null || kept.stream().noneMatch(properties::isAltered)) {
                throw invalid;
            }
        }
    }

    private @Nullable Location locateInUse(ConfigurationPropertyName name) {
        Location location = properties.locate(root, name);
        return location != null && (trial != null || properties.isInUse(location)) ? location : null;
    }

    private static boolean isConstructorParameter(Bindable<?> target, Location location) {
        return target.getValue() == null && location.members().getter() != null;
    }

    private static boolean isCollection(Bindable<?> target) {
        return CollectionCopies.isCollectionOrMap(target.getType().toClass());
    }
}
