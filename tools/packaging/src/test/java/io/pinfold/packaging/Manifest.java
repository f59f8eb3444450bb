package io.pinfold.packaging;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.Yaml;

/** A part of a Kubernetes manifest: a mapping, a list or a scalar. */
record Manifest(Object value) {
    /** {@return the first object of a kind in a YAML stream} */
    static Manifest find(String kind, String yaml) {
        return all(yaml).stream()
                .filter(object -> object.get("kind").text().equals(kind))
                .findFirst()
                .orElseThrow();
    }

    static List<Manifest> all(String yaml) {
        return StreamSupport.stream(new Yaml().loadAll(yaml).spliterator(), false)
                .map(Manifest::new)
                .toList();
    }

    boolean has(String key) {
        return ((Map<?, ?>) value).containsKey(key);
    }

    Manifest get(String... keys) {
        Object part = value;
        for (String key : keys) {
            part = Objects.requireNonNull(((Map<?, ?>) part).get(key), key);
        }
        return new Manifest(part);
    }

    List<Manifest> items() {
        return ((List<?>) value).stream().map(Manifest::new).toList();
    }

    String text() {
        return value.toString();
    }
}
