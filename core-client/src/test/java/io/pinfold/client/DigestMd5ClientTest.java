package io.pinfold.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.client.session.SaslExchange.Refused;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DigestMd5ClientTest {
    @ParameterizedTest
    @ValueSource(strings = {"secret,", "realm=\"secret\"x", "nonce=\"1\",charset=secret"})
    void malformedChallengeIsNotQuoted(String challenge) throws Refused {
        DigestMd5Client login = new DigestMd5Client("shop", "password"::toCharArray);
        login.begin();

        Refused refusal = assertThrows(Refused.class, () -> login.answer(challenge.getBytes(UTF_8)));

        assertEquals("the server does not know the password, or sent a malformed challenge", refusal.getMessage());
        assertNull(refusal.getCause());
    }
}
