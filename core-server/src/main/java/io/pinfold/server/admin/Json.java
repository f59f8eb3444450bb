package io.pinfold.server.admin;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes one JSON object into an {@link Answer}, field by field. Confined to the node loop. */
final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    private interface Step {
        void write() throws IOException;
    }

    private final Answer answer;
    private final JsonGenerator out;

    Json(Answer answer) {
        this.answer = answer;
        try {
            out = FACTORY.createGenerator(answer.writer()).useDefaultPrettyPrinter();
        } catch (IOException e) {
            throw new UncheckedIOException("a text in memory cannot fail", e);
        }
        write(out::writeStartObject);
    }

    /** Writes a field: null, a text, a number, a boolean, or a list of these. */
    void put(String name, @Nullable Object value) {
        if (value instanceof List<?> elements) {
            array(name, () -> elements.forEach(this::element));
        } else {
            write(() -> out.writeObjectField(name, value));
        }
    }

    void putAll(Map<?, ?> fields) {
        fields.forEach((name, value) -> put(name.toString(), value));
    }

    void object(String name, Runnable fields) {
        write(() -> out.writeFieldName(name));
        object(fields);
    }

    /** Writes an element of an array. */
    void object(Runnable fields) {
        write(out::writeStartObject);
        fields.run();
        write(out::writeEndObject);
    }

    void array(Object name, Runnable elements) {
        write(() -> out.writeArrayFieldStart(name.toString()));
        elements.run();
        write(out::writeEndArray);
    }

    void element(Object value) {
        write(() -> out.writeObject(value));
    }

    /** Ends the object, and its line. */
    void end() {
        write(out::close);
        answer.add("\n");
    }

    private void write(Step step) {
        answer.then(() -> {
            try {
                step.write();
            } catch (IOException e) {
                throw new UncheckedIOException("a text in memory cannot fail", e);
            }
        });
    }
}
