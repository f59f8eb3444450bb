package io.pinfold.client;

import io.pinfold.client.session.SaslExchange;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * SASL DIGEST-MD5 with the protocol and server names that ZooKeeper's servers expect. At the end the server proves that
 * it knows the password, too. Confined to the client's loop.
 */
final class DigestMd5Client implements SaslExchange, CallbackHandler {
    private static final String MECHANISM = "DIGEST-MD5";
    private static final String SERVICE = "zookeeper";
    private static final String SERVER = "zk-sasl-md5";
    private static final byte[] NOTHING = {};

    private final String user;
    private final Supplier<char[]> password;
    private @Nullable SaslClient client;
    private @Nullable Throwable supplierFailure;

    DigestMd5Client(String user, Supplier<char[]> password) {
        this.user = user;
        this.password = password;
    }

    @Override
    public byte[] begin() throws Refused {
        supplierFailure = null;
        try {
            client = Sasl.createSaslClient(new String[] {MECHANISM}, user, SERVICE, SERVER, Map.of(), this);
        } catch (SaslException e) {
            throw new Refused("the login cannot begin: " + e.getMessage(), e);
        }
        if (client == null) {
            throw new Refused("this JVM has no " + MECHANISM, null);
        }
        return NOTHING; // the server sends the first challenge
    }

    @Override
    public byte @Nullable [] answer(byte[] challenge) throws Refused {
        SaslClient current = client;
        if (current == null) {
            throw new Refused("the server sent an unexpected challenge", null);
        }
        try {
            byte[] next = current.evaluateChallenge(challenge);
            return current.isComplete() ? null : next;
        } catch (SaslException | IllegalStateException e) {
            if (supplierFailure != null) {
                throw new Refused("the password supplier failed: " + supplierFailure, supplierFailure);
            }
            // The JDK's message quotes the part of the challenge that it could not parse.
            throw new Refused("the server does not know the password, or sent a malformed challenge", null);
        }
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                name.setName(user);
            } else if (callback instanceof PasswordCallback wanted) {
                supplyPassword(wanted);
            } else if (callback instanceof RealmCallback realm) {
                realm.setText(realm.getDefaultText());
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    /** Without a password the login fails, and the loop continues. */
    private void supplyPassword(PasswordCallback wanted) {
        UserCode.call(() -> Objects.requireNonNull(password.get(), "it returned null"))
                .whenComplete((secret, failure) -> {
                    supplierFailure = failure;
                    if (failure == null) {
                        wanted.setPassword(secret);
                        Arrays.fill(secret, '\0');
                    }
                });
    }
}
