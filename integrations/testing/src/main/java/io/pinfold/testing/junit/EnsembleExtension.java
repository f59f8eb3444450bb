package io.pinfold.testing.junit;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.kit.LiveEnsemble;
import io.pinfold.testing.kit.TestEnsemble;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.jupiter.api.extension.TestInstancePreDestroyCallback;
import org.junit.jupiter.api.extension.TestWatcher;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Provides tests with an ensemble on real sockets, as configured by {@link PinfoldTest}, or with other settings:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final EnsembleExtension ENSEMBLE =
 *         EnsembleExtension.of(3, config -> config.withMaxSessionTimeout(Duration.ofSeconds(2)));
 * }</pre>
 *
 * <p>A static field creates one ensemble for the class, an instance field one for each test. Tests that share an
 * ensemble run one at a time, even if JUnit runs methods concurrently. Thread-safe: all state is in JUnit's stores.
 */
public final class EnsembleExtension
        implements TestInstancePreConstructCallback,
                BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback,
                ParameterResolver,
                TestInstancePreDestroyCallback,
                TestWatcher {
    private static final ExtensionContext.Namespace SPACE = ExtensionContext.Namespace.create(EnsembleExtension.class);
    private static final String KEY = "ensemble";
    /** Marks a test that has an ensemble of its own. */
    private static final String OWN = "own";

    private static final Set<Class<?>> PARAMETERS =
            Set.of(TestEnsemble.class, LiveEnsemble.class, Ensemble.class, PinfoldServer.class, PinfoldClient.class);

    private static final ThreadLocal<LazyEnsemble> CURRENT = new ThreadLocal<>();

    private final int members;
    private final UnaryOperator<ServerConfig> settings;

    /** Creates the extension for {@link PinfoldTest}; called by JUnit. */
    public EnsembleExtension() {
        this(0, config -> config);
    }

    private EnsembleExtension(int members, UnaryOperator<ServerConfig> settings) {
        this.members = members;
        this.settings = settings;
    }

    /**
     * {@return an extension for a field}
     *
     * @param members the number of members
     */
    public static EnsembleExtension of(int members) {
        return of(members, config -> config);
    }

    /**
     * {@return an extension for a field}
     *
     * @param members the number of members
     * @param settings changes the configuration of each member
     */
    public static EnsembleExtension of(int members, UnaryOperator<ServerConfig> settings) {
        return new EnsembleExtension(members, settings);
    }

    /**
     * {@return the ensemble of the test that this thread prepares or runs, until it is closed} It is for other extensions,
     * such as those that start the application under test.
     */
    public static Optional<LiveEnsemble> current() {
        return Optional.ofNullable(CURRENT.get()).flatMap(LazyEnsemble::get);
    }

    /** Constructors and other extensions may need the ensemble before the first callback of a class or test. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context) {
        LazyEnsemble existing = find(context);
        if (existing != null) {
            CURRENT.set(existing);
            if (hasOneInstance(context)) {
                existing.turn().end(); // the instance of an enclosing class has taken it, but no test follows yet
            } else {
                existing.turn().takeForSetUp(); // the constructor may create the test's clients
            }
        } else if (members == 0 || hasOneInstance(context)) {
            CURRENT.set(isShared(context) ? share(context) : upcoming(context));
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        if (find(context) == null && isShared(context)) {
            share(context);
        }
        LazyEnsemble shared = find(context);
        if (shared != null) {
            start(shared);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException, InterruptedException {
        LazyEnsemble ensemble = find(context);
        if (ensemble == null) {
            ensemble = upcoming(context);
            outermostStore(context).remove(Thread.currentThread());
            context.getStore(SPACE).put(KEY, ensemble);
            context.getStore(SPACE).put(OWN, true);
        } else if (context.getStore(SPACE).get(OWN) == null) {
            ensemble.turn().take();
        }
        start(ensemble);
    }

    @Override
    public void afterEach(ExtensionContext context) throws InterruptedException {
        LazyEnsemble found = find(context);
        LiveEnsemble ensemble = found == null ? null : found.get().orElse(null);
        if (found == null || ensemble == null) {
            return;
        }
        if (context.getStore(SPACE).get(OWN) != null) {
            if (hasOneInstance(context)) { // no instance is constructed before the next test
                CURRENT.set(upcoming(context));
            }
            return;
        }
        found.turn().take(); // the test does not have it yet if an earlier extension has failed
        try {
            cleanUp(ensemble);
        } finally {
            found.turn().end();
        }
    }

    private static void cleanUp(LiveEnsemble ensemble) throws InterruptedException {
        try {
            ensemble.faults().heal();
        } finally {
            ensemble.closeClients();
        }
    }

    /** Unlike a {@link TestWatcher}, this is also called for a test factory that is disabled. */
    @Override
    public void preDestroyTestInstance(ExtensionContext context) {
        endTurn();
    }

    @Override
    public void testAborted(ExtensionContext context, @Nullable Throwable cause) {
        endTurn();
    }

    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
        endTurn();
    }

    /** JUnit does not call {@link #afterEach} for a test that is disabled, or whose instance cannot be created. */
    private static void endTurn() {
        LazyEnsemble current = CURRENT.get();
        if (current != null) {
            current.turn().end();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (context.getParent().map(EnsembleExtension::find).isEmpty()) {
            CURRENT.remove();
        }
    }

    private static void start(LazyEnsemble ensemble) {
        CURRENT.set(ensemble);
        ensemble.get().orElseThrow();
    }

    private boolean isShared(ExtensionContext context) {
        return members > 0 || said(context).share() == Share.PER_CLASS;
    }

    private static boolean hasOneInstance(ExtensionContext context) {
        return context.getTestInstanceLifecycle().equals(Optional.of(TestInstance.Lifecycle.PER_CLASS));
    }

    /** {@return a new ensemble for all tests of the class} */
    private LazyEnsemble share(ExtensionContext context) {
        LazyEnsemble shared = create(context);
        classStore(context).put(KEY, shared);
        return shared;
    }

    /** {@return the ensemble for the next test in this thread} It waits in the store of the class until that test begins. */
    private LazyEnsemble upcoming(ExtensionContext context) {
        LazyEnsemble next = outermostStore(context).get(Thread.currentThread(), LazyEnsemble.class);
        if (next == null) {
            next = create(context);
            outermostStore(context).put(Thread.currentThread(), next);
        }
        return next;
    }

    private LazyEnsemble create(ExtensionContext context) {
        return new LazyEnsemble(members > 0 ? members : said(context).members(), settings);
    }

    /** A test of a nested class has instances of several classes, which must find the same upcoming ensemble. */
    private static ExtensionContext.Store outermostStore(ExtensionContext context) {
        ExtensionContext parent = context.getParent().orElseThrow();
        return parent.getTestClass().isPresent() ? outermostStore(parent) : context.getStore(SPACE);
    }

    private static ExtensionContext.Store classStore(ExtensionContext context) {
        return context.getTestMethod().isPresent()
                ? classStore(context.getParent().orElseThrow())
                : context.getStore(SPACE);
    }

    private static PinfoldTest said(ExtensionContext context) {
        for (Class<?> type = context.getRequiredTestClass(); type != null; type = type.getEnclosingClass()) {
            var annotation = AnnotationSupport.findAnnotation(type, PinfoldTest.class);
            if (annotation.isPresent()) {
                return annotation.get();
            }
        }
        throw new IllegalStateException("Neither @PinfoldTest nor EnsembleExtension.of() sets the number of members");
    }

    /** {@return the ensemble of this test or class, or of an enclosing one} */
    private static @Nullable LazyEnsemble find(ExtensionContext context) {
        return context.getStore(SPACE).get(KEY, LazyEnsemble.class);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return PARAMETERS.contains(parameter.getParameter().getType())
                && !SpringParameters.includes(parameter, context);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        boolean isConstructor = parameter.getDeclaringExecutable() instanceof Constructor;
        boolean isForOneTest = isConstructor
                ? !hasOneInstance(context)
                : context.getTestMethod().isPresent();
        LazyEnsemble found = find(context);
        if (found == null && !(isConstructor && isForOneTest)) {
            throw new IllegalStateException(
                    "Each test has its own ensemble, so there is none for " + parameter.getDeclaringExecutable()
                            + ", which runs once for all tests. Add the parameter to the tests instead");
        }
        LiveEnsemble ensemble =
                (found == null ? upcoming(context) : found).get().orElseThrow();
        Class<?> type = parameter.getParameter().getType();
        if (type == Ensemble.class) {
            return ensemble.servers();
        } else if (type == PinfoldServer.class) {
            return ensemble.servers().server(1);
        } else if (type == PinfoldClient.class) {
            String name = Clients.name(parameter);
            return isForOneTest ? ensemble.client(name) : ensemble.sharedClient(name);
        }
        return ensemble;
    }
}
