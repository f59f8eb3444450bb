package io.pinfold.server.admin;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes one JSON object into a text, field by field. Confined to one thread at a time. */
final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    private interface Step {
        void write() throws IOException;
    }

    private final StringWriter text = new StringWriter();
    private final JsonGenerator out;

    Json() {
        try {
            out = FACTORY.createGenerator(text).useDefaultPrettyPrinter();
            out.writeStartObject();
        } catch (IOException e) {
            throw new UncheckedIOException("a text in memory cannot fail", e);
        }
    }

    /** Writes a field: null, a text, a number, a boolean, or a list or a map of these. */
    void put(String name, @Nullable Object value) {
        if (value instanceof Map<?, ?> fields) {
            object(name, () -> putAll(fields));
        } else if (value instanceof List<?> elements) {
            array(name, () -> elements.forEach(element -> write(() -> out.writeObject(element))));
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

    void array(String name, Runnable elements) {
        write(() -> out.writeArrayFieldStart(name));
        elements.run();
        write(out::writeEndArray);
    }

    /** Ends the object. {@return its text, with a line break} */
    String end() {
        write(out::close);
        return text + "\n";
    }

    private static void write(Step step) {
        try {
            step.write();
        } catch (IOException e) {
            throw new UncheckedIOException("a text in memory cannot fail", e);
        }
    }
}
