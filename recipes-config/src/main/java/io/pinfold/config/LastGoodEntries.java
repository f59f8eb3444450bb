package io.pinfold.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses what the last-good file gets for each entry of one snapshot: the entry itself, or the last valid one if a
 * value refuses it. Immutable.
 */
final class LastGoodEntries {
    private final @Nullable String member;
    /** By the keys whose entries they validate: their own, and that of their staged value. */
    private final Map<String, List<ConfigValue<?>>> validators = new HashMap<>();

    /** @param member the name of this process in staged rollouts; null if it takes no part in them */
    LastGoodEntries(List<ConfigValue<?>> values, @Nullable String member) {
        this.member = member;
        for (ConfigValue<?> value : values) {
            for (String key : List.of(value.key(), StagedValue.keyOf(value.key()))) {
                validators.computeIfAbsent(key, absent -> new ArrayList<>()).add(value);
            }
        }
    }

    List<ConfigEntry> replacing(List<ConfigEntry> entries) {
        return entries.stream().map(this::goodOne).toList();
    }

    private ConfigEntry goodOne(ConfigEntry entry) {
        ConfigEntry found = entry;
        for (ConfigValue<?> value : validators.getOrDefault(entry.key(), List.of())) {
            found = value.key().equals(entry.key()) ? value.goodOne(found) : goodStagedOne(value, found);
        }
        return found;
    }

    /** {@return the staged value to save: with the last valid data, if this member gets it and refuses it} */
    private ConfigEntry goodStagedOne(ConfigValue<?> value, ConfigEntry entry) {
        StagedValue staged = StagedValue.decode(entry.data()).orElse(null);
        if (member == null || staged == null || !StagedValue.isMeant(member, value.key(), staged.percent())) {
            return entry;
        }
        ConfigEntry good = value.goodOne(
                new ConfigEntry(value.key(), staged.data(), entry.version(), entry.createdAt(), entry.changedAt()));
        byte[] data = new StagedValue(staged.percent(), good.data()).encode();
        return new ConfigEntry(entry.key(), data, good.version(), good.createdAt(), good.changedAt());
    }
}
