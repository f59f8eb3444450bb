package com.example.registry;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** What schedulers keep in ZooKeeper: settings, the addresses of workers, locks and a leader. */
public interface Registry extends AutoCloseable {
    /** Creates or changes a value. An ephemeral one disappears with this process. */
    void put(String key, String value, boolean ephemeral) throws Exception;

    /** Changes a value, and checks another one in the same transaction. */
    void changeIfPresent(String key, String value, String condition) throws Exception;

    /** Adds a value with a number behind its key. {@return the whole key} */
    String add(String key, String value) throws Exception;

    Optional<String> get(String key) throws Exception;

    /** {@return the names below a key, also if there is no such key} */
    List<String> children(String key) throws Exception;

    /** Deletes a value and all below it, if there are any. */
    void delete(String key) throws Exception;

    /** Reports the key of each value that is added, changed or removed below another one. */
    void follow(String key, Consumer<String> changed) throws Exception;

    /** Reports when the registry is available again, or no longer. */
    void onAvailability(Consumer<Boolean> available);

    <T> T withLock(String key, Callable<T> body) throws Exception;

    /** Waits until this process leads, and does something then. */
    <T> T asLeader(String key, Callable<T> body) throws Exception;
}
