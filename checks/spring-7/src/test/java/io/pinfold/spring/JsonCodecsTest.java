package io.pinfold.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.json.JsonMapper;

/** With Jackson 3, a codec differs from the application's mapper only in accepting a missing primitive field. */
@Tag("slow")
class JsonCodecsTest {
    record Parcel(@JsonProperty(required = true) long id, boolean express) {}

    private final JsonMapper mapper = new JsonMapper();

    @Test
    void missingPrimitiveGetsItsDefaultOnlyInTheCodec() {
        assertThat(decode("{\"id\":7}")).isEqualTo(new Parcel(7, false));
        assertThatThrownBy(() -> mapper.readValue("{\"id\":7}", Parcel.class))
                .isInstanceOf(MismatchedInputException.class);
    }

    @Test
    void nullAndAMissingRequiredFieldAreStillRejected() {
        assertThatThrownBy(() -> decode("{\"id\":7,\"express\":null}")).hasMessageContaining("express");
        assertThatThrownBy(() -> decode("{\"express\":true}")).hasMessageContaining("required");
    }

    private Parcel decode(String json) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton("mapper", mapper);
        return new JsonCodecs(beans).of(Parcel.class).decode(json.getBytes(UTF_8));
    }
}
