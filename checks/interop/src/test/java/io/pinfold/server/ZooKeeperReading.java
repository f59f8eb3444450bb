package io.pinfold.server;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/**
 * Asks ZooKeeper's own classes what they make of the system properties that its parser has set. Some read them only once, in a static
 * initializer, so each instance of this class loads them anew.
 */
final class ZooKeeperReading extends URLClassLoader {
    private static final String PACKAGE = "org.apache.zookeeper.";

    final QuorumPeerConfig parsed;

    ZooKeeperReading(QuorumPeerConfig parsed) {
        super(
                new URL[] {
                    QuorumPeerConfig.class.getProtectionDomain().getCodeSource().getLocation()
                },
                QuorumPeerConfig.class.getClassLoader());
        this.parsed = parsed;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PACKAGE) || findResource(name.replace('.', '/') + ".class") == null) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
    }

    /** {@return a static field of a newly loaded class} */
    Object constant(String type, String name) throws ReflectiveOperationException {
        Field field = loadClass(PACKAGE + type).getDeclaredField(name);
        field.setAccessible(true);
        return field.get(null);
    }

    /** {@return a new instance of a newly loaded class} */
    Object create(String type) throws ReflectiveOperationException {
        return loadClass(PACKAGE + type).getConstructor().newInstance();
    }

    /** Calls a method of any visibility, on an object or, if it is static, on a class. */
    static Object call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        Class<?> type = target instanceof Class<?> named ? named : target.getClass();
        Method method = Arrays.stream(type.getDeclaredMethods())
                .filter(declared -> declared.getName().equals(name))
                .findFirst()
                .orElseThrow();
        method.setAccessible(true);
        return method.invoke(target, arguments);
    }

    /** Reads one effective setting. */
    interface Question {
        Object ask(ZooKeeperReading zooKeeper) throws ReflectiveOperationException, IOException;
    }
}
