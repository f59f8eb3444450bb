package io.pinfold.rules;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.cli.Main;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.spring.Live;
import io.pinfold.spring.PinfoldAutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.FileSystemResource;

/** An application binds from a published file what Spring Boot binds from that file itself, both at its start and while it runs. */
@Tag("slow")
class PublishedFilesTest {
    private static final long SEED = Long.getLong("pinfold.seed", 1);
    private static final int FILES = 8;
    private static final List<String> WORDS =
            List.of("api", "Orders", "v[0-9]", "**", "{id}", "a-b", "a_b", "gr\\u00f6sse", "7up");

    record Route(String target, @DefaultValue List<String> methods) {}

    @ConfigurationProperties("shop")
    record Shop(
            int file,
            @DefaultValue Map<String, String> origins,
            @DefaultValue Map<String, Route> routes,
            @DefaultValue Map<String, Map<String, String>> limits) {}

    @ImportAutoConfiguration(PinfoldAutoConfiguration.class)
    @EnableConfigurationProperties(Shop.class)
    static class Application {}

    private final Random random = new Random(SEED);

    @Test
    void applicationBindsWhatBootBindsFromTheFile(@TempDir Path directory) throws IOException {
        try (PinfoldServer server = PinfoldServer.start(ServerConfig.standalone())) {
            for (int number = 1; number <= FILES; number++) {
                Path file = Files.write(directory.resolve(number + ".properties"), generate(number));
                String root = "/config/shop-" + number;
                String context = "seed " + SEED + ":\n" + Files.readString(file);
                Shop expected = boundByBoot(file);

                try (ConfigurableApplicationContext running = start(server, root)) {
                    Live<Shop> live = Live.follow(running, Shop.class);
                    String[] publish = {
                        "publish", "--connect", server.connectString(), root, "--parents", "--file", file.toString()
                    };
                    assertEquals(0, Main.commandLine().execute(publish), context);
                    await().pollInterval(Duration.ofMillis(10))
                            .until(() -> live.get().file() == expected.file());
                    assertEquals(expected, live.get(), context);
                }
                try (ConfigurableApplicationContext restarted = start(server, root)) {
                    assertEquals(expected, restarted.getBean(Shop.class), context);
                }
            }
        }
    }

    private List<String> generate(int number) {
        List<String> lines = new ArrayList<>(List.of("shop.file=" + number));
        mapKeys().forEach(key -> lines.add("shop.origins" + key + "=" + word()));
        for (String key : mapKeys()) {
            lines.add("shop.routes" + key + ".target=" + word());
            for (int index = 0, methods = random.nextInt(3); index < methods; index++) {
                lines.add("shop.routes" + key + ".methods[" + index + "]=" + word());
            }
        }
        mapKeys().forEach(outer -> mapKeys().forEach(inner -> lines.add("shop.limits" + outer + inner + "=" + word())));
        return lines;
    }

    /** {@return different keys of a map in brackets} Some of them differ only by a dot for a slash. */
    private List<String> mapKeys() {
        Set<String> keys = new LinkedHashSet<>();
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            StringBuilder key = new StringBuilder(random.nextBoolean() ? "/" : "").append(word());
            for (int words = random.nextInt(3); words > 0; words--) {
                key.append(random.nextInt(4) == 0 ? '.' : '/').append(word());
            }
            keys.add(key.toString());
            if (random.nextInt(3) == 0) {
                keys.add(key.toString().replace('/', '.'));
            }
        }
        return keys.stream()
                .map(key -> (random.nextBoolean() ? ".[" : "[") + key + "]")
                .toList();
    }

    private String word() {
        return WORDS.get(random.nextInt(WORDS.size()));
    }

    private static Shop boundByBoot(Path file) throws IOException {
        var sources = new PropertiesPropertySourceLoader().load("file", new FileSystemResource(file));
        return new Binder(ConfigurationPropertySources.from(sources)).bindOrCreate("shop", Shop.class);
    }

    private static ConfigurableApplicationContext start(PinfoldServer server, String root) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setListeners(List.of()); // one of them would reconfigure the log of the other tests
        application.setBannerMode(Banner.Mode.OFF);
        application.setDefaultProperties(Map.of(
                "spring.application.name",
                "shop",
                "pinfold.servers",
                server.connectString(),
                "pinfold.config.root",
                root));
        return application.run();
    }
}
