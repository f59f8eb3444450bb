package io.pinfold.cli;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads Amazon Corretto Crypto Provider for {@code pinfold.nativeCrypto}, and installs it behind a {@link PrivateKeyProvider}. Its jars
 * are signed and differ by platform, so they are not part of {@code pinfold.jar}, but in the directory {@code native} beside it.
 *
 * <p>The JDK still runs the protocol, verifies all certificates and encrypts the requests, so the same clients are
 * admitted and refused.
 */
final class NativeCrypto {
    private static final Logger LOG = LoggerFactory.getLogger(NativeCrypto.class);
    private static final String PACKAGE = "com.amazon.corretto.crypto.provider.";
    private static final String NAME = "AmazonCorrettoCryptoProvider";
    private static final Map<String, String> CLASSIFIERS =
            Map.of("Linux amd64", "linux-x86_64", "Linux aarch64", "linux-aarch_64");

    private NativeCrypto() {}

    /** Installs the provider if it passes its self-tests, and otherwise logs why the JDK's providers stay in use. */
    static void install() {
        try {
            Provider provider = load(findJar());
            Security.insertProviderAt(new PrivateKeyProvider(provider), 1);
            LOG.info("native-crypto-enabled provider={}", provider.getInfo());
        } catch (IOException | URISyntaxException | ReflectiveOperationException | LinkageError | SecurityException e) {
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            String advice = e instanceof InvocationTargetException
                    ? "; the provider needs glibc, and a temporary directory that is writable and not mounted with noexec"
                    : "";
            LOG.warn(
                    "native-crypto-unavailable reason={}{}. The server uses the JDK's slower cryptography",
                    cause.toString(),
                    advice);
        }
    }

    private static Path findJar() throws IOException, URISyntaxException {
        String platform = System.getProperty("os.name") + " " + System.getProperty("os.arch");
        String classifier = CLASSIFIERS.get(platform);
        if (classifier == null) {
            throw new IOException("pinfold.nativeCrypto needs Linux on x86-64 or ARM64, but this is " + platform);
        }
        URL ownJar = NativeCrypto.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(ownJar.toURI())
                .resolveSibling("native")
                .resolve(NAME + "-" + classifier + ".jar")
                .toRealPath();
    }

    private static Provider load(Path jar) throws IOException, ReflectiveOperationException {
        // The container image has the library in its Java runtime, because it may have no directory to unpack it to.
        if (Files.exists(Path.of(System.getProperty("java.home"), "lib", "libamazonCorrettoCryptoProvider.so"))) {
            System.setProperty(PACKAGE + "useExternalLib", "true");
        }
        ClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, NativeCrypto.class.getClassLoader());
        Class<?> type = loader.loadClass(PACKAGE + NAME);
        Provider provider = (Provider) type.getField("INSTANCE").get(null);
        type.getMethod("assertHealthy").invoke(provider);
        return provider;
    }
}
