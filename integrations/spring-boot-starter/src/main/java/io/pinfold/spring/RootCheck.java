package io.pinfold.spring;

import io.pinfold.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Reports an invalid {@code pinfold.root} at startup, because every lock, job and election below it would fail. An
 * application without the starter's annotations may never use the root, and therefore only gets a warning. Thread-safe.
 */
final class RootCheck implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(RootCheck.class);

    private final @Nullable String root;
    /** Null if the root is valid. An empty root has the same paths below it as {@code /}. */
    private final @Nullable String problem;

    private final ConfigurableListableBeanFactory beans;

    RootCheck(@Nullable String root, ConfigurableListableBeanFactory beans) {
        this.root = root;
        this.problem = root == null || root.isEmpty() ? null : ZnodePath.problem(root);
        this.beans = beans;
    }

    /** Throws an exception if the root is invalid, and one of the beans that are known so far needs it. */
    void refuseIfNeeded() {
        List<AnnotatedBean> users = problem == null ? List.of() : AnnotatedBean.findAll(beans);
        if (!users.isEmpty()) {
            AnnotatedBean user = users.get(0);
            throw new InvalidConfigurationPropertyValueException(
                    "pinfold.root",
                    root,
                    "The path " + problem + ", so @" + user.annotation().getSimpleName() + " of the " + user.element()
                            + " cannot work. Set pinfold.root to a path such as /shop");
        }
    }

    /** The class of a bean can have annotations that its declared type does not show. */
    @Override
    public void afterSingletonsInstantiated() {
        refuseIfNeeded();
        if (problem != null) {
            LOG.warn(
                    "root-invalid root={} reason=pinfold.root {}, so each use of the starter's locks and elections fails."
                            + " Set it to a path such as /shop",
                    root,
                    problem);
        }
    }
}
