package io.pinfold.spring;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;

/**
 * Where the application keeps its jobs, elections and locks. Immutable.
 *
 * @param root the znode above all of them
 * @param unnamed whether the root is the default that all applications without a name share
 */
record RecipePaths(String root, boolean unnamed) {
    static final String APPLICATION = "spring.application.name";
    static final String UNNAMED = APPLICATION
            + " is not set, so this application shares the leaders, jobs and locks below /application with every other"
            + " application that has no name. Set it, or pinfold.root; instances with different roots do not exclude each other";

    private static final Logger LOG = LoggerFactory.getLogger(RecipePaths.class);

    RecipePaths(String root) {
        this(root, false);
    }

    static RecipePaths of(PinfoldProperties properties, Environment environment) {
        String root = properties.root();
        if (root != null) {
            return new RecipePaths(root);
        }
        String name = environment.getProperty(APPLICATION);
        if (name == null) {
            LOG.warn("application-unnamed reason={}", UNNAMED);
        }
        return new RecipePaths('/' + segment(name == null ? "application" : name), name == null);
    }

    String job(String name) {
        return path("jobs", name);
    }

    String election(String name) {
        return path("elections", name);
    }

    String lock(String name) {
        return path("locks", name);
    }

    String minimumHold(String name) {
        return path("locked-until", name);
    }

    private String path(String kind, String name) {
        return (root.equals("/") ? "" : root) + '/' + kind + '/' + segment(name);
    }

    /** {@return any text as the name of one znode; what letters, digits and {@code -_.} consist of stays as it is} */
    private static String segment(String text) {
        String encoded = URLEncoder.encode(text, StandardCharsets.UTF_8);
        return encoded.matches("\\.*") ? encoded.replace(".", "%2E") + (encoded.isEmpty() ? "%" : "") : encoded;
    }
}
