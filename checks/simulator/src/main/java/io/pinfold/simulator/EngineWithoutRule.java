package io.pinfold.simulator;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Loads all classes of Pinfold once more, with an engine in which the methods of one {@link ReplicationRule} have a fixed result. So
 * the engine itself needs no switches for its rules. Other classes are shared.
 */
final class EngineWithoutRule extends ClassLoader {
    private static final String OWN = "io.pinfold.";
    private static final String CONSENSUS = "io.pinfold.server.consensus.";

    private final ReplicationRule rule;
    private final ReentrantLock loading = new ReentrantLock();

    private EngineWithoutRule(ReplicationRule rule) {
        super(rule.name(), EngineWithoutRule.class.getClassLoader());
        this.rule = rule;
    }

    /** {@return an instance of this class, loaded with such an engine} */
    @SuppressWarnings("unchecked") // T is a type that both loaders share, or the cast in the caller fails
    static <T> T load(ReplicationRule rule, Class<? extends T> type) {
        try {
            Constructor<?> constructor = Class.forName(type.getName(), true, new EngineWithoutRule(rule))
                    .getDeclaredConstructor();
            constructor.setAccessible(true); // the same package of another loader is another package
            return (T) constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type + " cannot be created", e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OWN)) {
            return super.loadClass(name, resolve);
        }
        loading.lock();
        try {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        } finally {
            loading.unlock();
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = withoutRule(name, in.readAllBytes());
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private byte[] withoutRule(String name, byte[] code) {
        Set<String> wanted = new HashSet<>();
        for (String method : rule.methods()) {
            if (name.equals(CONSENSUS + method.substring(0, method.indexOf('.')))) {
                wanted.add(method.substring(method.indexOf('.') + 1));
            }
        }
        if (wanted.isEmpty()) {
            return code;
        }
        ClassWriter changed = new ClassWriter(0);
        Set<String> missing = new HashSet<>(wanted);
        new ClassReader(code)
                .accept(
                        new ClassVisitor(Opcodes.ASM9, changed) {
                            @Override
                            public MethodVisitor visitMethod(
                                    int access,
                                    String method,
                                    String descriptor,
                                    String signature,
                                    String[] exceptions) {
                                MethodVisitor body =
                                        super.visitMethod(access, method, descriptor, signature, exceptions);
                                if (!wanted.contains(method)) {
                                    return body;
                                }
                                missing.remove(method);
                                writeResult(body, descriptor);
                                return null;
                            }
                        },
                        0);
        if (!missing.isEmpty()) {
            // An exception would count as a failed run, and so as proof that the checks work.
            throw new NoSuchMethodError(name + " has no methods " + missing + " any more");
        }
        return changed.toByteArray();
    }

    private void writeResult(MethodVisitor body, String descriptor) {
        body.visitCode();
        switch (rule.result()) {
            case TRUE, FALSE -> {
                body.visitInsn(rule.result() == ReplicationRule.Result.TRUE ? Opcodes.ICONST_1 : Opcodes.ICONST_0);
                body.visitInsn(Opcodes.IRETURN);
            }
            case ARGUMENT -> {
                body.visitVarInsn(Opcodes.LLOAD, 1);
                body.visitInsn(Opcodes.LRETURN);
            }
            case NOTHING -> body.visitInsn(Opcodes.RETURN);
        }
        body.visitMaxs(2, Type.getArgumentsAndReturnSizes(descriptor) >> 2);
        body.visitEnd();
    }
}
