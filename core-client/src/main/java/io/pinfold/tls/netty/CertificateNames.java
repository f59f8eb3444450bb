package io.pinfold.tls.netty;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks host names against certificates, by the rules of RFC 6125 without the common name. Stateless. */
public final class CertificateNames {
    private static final Integer DNS = 2;
    private static final Integer ADDRESS = 7;

    private CertificateNames() {}

    /** {@return whether a certificate is valid for this host name or address} */
    public static boolean match(X509Certificate certificate, String host) {
        return names(certificate).anyMatch(name -> isName(name, host));
    }

    /** {@return whether a certificate has host names, right or wrong, where they belong} */
    static boolean hasHosts(@Nullable X509Certificate certificate) {
        return certificate != null && names(certificate).anyMatch(name -> DNS.equals(name.get(0)));
    }

    private static Stream<List<?>> names(X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames()).flatMap(Collection::stream);
        } catch (CertificateParsingException e) {
            return Stream.empty(); // a name that cannot be read proves nothing
        }
    }

    private static boolean isName(List<?> name, String host) {
        String text = String.valueOf(name.get(1));
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return ADDRESS.equals(name.get(0)) && isSameAddress(text, address);
        }
        return DNS.equals(name.get(0)) && isSameName(text.toLowerCase(Locale.ROOT), host.toLowerCase(Locale.ROOT));
    }

    private static boolean isSameAddress(String text, byte[] address) {
        byte[] named = NetUtil.createByteArrayFromIpAddressString(text);
        try {
            return named != null && InetAddress.getByAddress(named).equals(InetAddress.getByAddress(address));
        } catch (UnknownHostException e) {
            throw new IllegalStateException("An IP address has " + address.length + " bytes, which is impossible", e);
        }
    }

    /** A wildcard matches exactly one label, the first one. */
    private static boolean isSameName(String pattern, String host) {
        int dot = host.indexOf('.');
        return pattern.startsWith("*.")
                ? dot > 0 && host.substring(dot).equals(pattern.substring(1))
                : pattern.equals(host);
    }
}
