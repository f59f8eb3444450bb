package io.pinfold.spring.internal.binding;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.util.ClassUtils;

/**
 * Recognizes the setters that only store their argument, possibly after a null check. It reads their bytecode, because a trial
 * call would not reveal an effect on an injected service. Thread-safe.
 */
final class PlainSetters {
    /** The calls in the null checks of the JDK, Spring, Lombok and Kotlin. */
    private static final Set<String> NULL_CHECKS = Set.of(
            "java/util/Objects.requireNonNull",
            "org/springframework/util/Assert.notNull",
            "java/lang/NullPointerException.<init>",
            "kotlin/jvm/internal/Intrinsics.checkNotNullParameter");

    private final Map<Method, Boolean> known = new ConcurrentHashMap<>();

    /** {@return whether a setter, or its override in a class, is plain; false if its class file cannot be read} */
    boolean isPlain(Method setter, Class<?> type) {
        return known.computeIfAbsent(BridgeMethodResolver.getMostSpecificMethod(setter, type), PlainSetters::inspect);
    }

    private static boolean inspect(Method setter) {
        Body body = new Body();
        ClassVisitor finder = new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public @Nullable MethodVisitor visitMethod(
                    int access,
                    String name,
                    String descriptor,
                    @Nullable String signature,
                    String @Nullable [] exceptions) {
                return name.equals(setter.getName()) && descriptor.equals(Type.getMethodDescriptor(setter))
                        ? body
                        : null;
            }
        };
        Class<?> type = setter.getDeclaringClass();
        try (InputStream classFile = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (classFile == null) {
                return false;
            }
            new ClassReader(classFile).accept(finder, ClassReader.SKIP_DEBUG);
            return body.fieldWrites == 1 && !body.doesMore;
        } catch (IOException | IllegalArgumentException unreadable) {
            return false; // the setter then gets its argument as configured, which is what it got at startup
        }
    }

    /** Records what the instructions of a setter do. */
    private static final class Body extends MethodVisitor {
        private int fieldWrites;
        private boolean doesMore;

        Body() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (opcode == Opcodes.PUTFIELD) {
                fieldWrites++;
            } else {
                doesMore = true;
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            doesMore |= !NULL_CHECKS.contains(owner + "." + name);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            doesMore = true;
        }
    }
}
