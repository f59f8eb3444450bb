package io.pinfold.packaging;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Runs the pods of a StatefulSet as containers, with the command, user, volumes, memory limit and probes of their specification. */
final class Pods {
    private final Sandbox sandbox;
    private final Path dir;
    private final String manifest;
    private final Manifest set;
    private final Manifest pod;
    private final Manifest container;

    /** @param dir has a directory with the files of each secret, and gets the other volumes */
    Pods(Sandbox sandbox, Path dir, String manifest) {
        this.sandbox = sandbox;
        this.dir = dir;
        this.manifest = manifest;
        set = Manifest.find("StatefulSet", manifest);
        pod = set.get("spec", "template", "spec");
        container = pod.get("containers").items().get(0);
    }

    /** Starts all pods in parallel, and waits until they pass their probes. */
    void startAll() throws IOException, InterruptedException {
        for (int ordinal = 0; ordinal < replicas(); ordinal++) {
            start(ordinal);
        }
        awaitAll();
    }

    void awaitAll() throws IOException, InterruptedException {
        for (int ordinal = 0; ordinal < replicas(); ordinal++) {
            awaitReady(ordinal);
        }
    }

    /** Replaces the pods in the order of a rolling update. */
    void restartInTurn() throws IOException, InterruptedException {
        for (int ordinal = replicas() - 1; ordinal >= 0; ordinal--) {
            start(ordinal);
            awaitReady(ordinal);
        }
    }

    /** {@return where a client in the sandbox reaches the pods} */
    String clientAddresses() {
        return IntStream.range(0, replicas()).mapToObj(Pods::published).collect(joining(","));
    }

    private static String published(int ordinal) {
        return "127.0.0.1:" + (2181 + ordinal);
    }

    /** Starts a pod, after stopping its predecessor. */
    void start(int ordinal) throws IOException, InterruptedException {
        String name = name(ordinal);
        Manifest user = pod.get("securityContext");
        Manifest security = container.get("securityContext");
        StringBuilder command = new StringBuilder("podman run --detach --network pods --pull never --restart always")
                .append(" --name " + name + " --hostname " + name)
                .append(" --publish " + published(ordinal) + ":2181")
                .append(" --network-alias " + name + "."
                        + set.get("spec", "serviceName").text())
                .append(" --user " + user.get("runAsUser").text() + ":"
                        + user.get("runAsGroup").text())
                .append(" --group-add " + user.get("fsGroup").text())
                .append(" --cap-drop "
                        + words(security.get("capabilities", "drop").items()))
                .append(" --security-opt no-new-privileges="
                        + security.get("allowPrivilegeEscalation").value().equals(false))
                .append(" --memory "
                        + container.get("resources", "limits", "memory").text().replace("Gi", "g"));
        for (Manifest variable : container.get("env").items()) {
            command.append(" --env '" + variable.get("name").text() + "="
                    + variable.get("value").text() + "'");
        }
        for (Manifest mount : container.get("volumeMounts").items()) {
            command.append(" --volume "
                    + volume(
                            mount.get("name").text(),
                            name,
                            mount.get("mountPath").text()));
        }
        List<Manifest> entrypoint = container.get("command").items();
        command.append(" --entrypoint " + entrypoint.get(0).text() + " "
                        + container.get("image").text())
                .append(" " + words(entrypoint.subList(1, entrypoint.size())))
                .append(" " + words(container.get("args").items()));
        sandbox.run("podman network exists pods || podman network create pods; podman rm --force --ignore --time "
                + pod.get("terminationGracePeriodSeconds").text() + " " + name + "; " + command);
    }

    void awaitReady(int ordinal) throws IOException, InterruptedException {
        sandbox.retry(probe("readinessProbe", ordinal) + " || { podman logs " + name(ordinal) + "; false; }");
        sandbox.retry(probe("livenessProbe", ordinal)); // a kubelet also tolerates a failure
    }

    String probe(String kind, int ordinal) {
        return "podman exec " + name(ordinal) + " "
                + words(container.get(kind, "exec", "command").items());
    }

    /** {@return Podman's option for a volume, whose files belong to root and the pod's group, as with a kubelet} */
    private String volume(String name, String podName, String target) throws IOException, InterruptedException {
        String own = "chgrp -R " + pod.get("securityContext", "fsGroup").text() + " ";
        for (Manifest volume : pod.get("volumes").items()) {
            if (volume.get("name").text().equals(name) && volume.has("secret")) {
                Path files = dir.resolve(volume.get("secret", "secretName").text());
                String mode = Integer.toOctalString(
                        (Integer) volume.get("secret", "defaultMode").value());
                sandbox.run(own + files + "; chmod " + mode + " " + files + "/*");
                return files + ":" + target + ":ro";
            } else if (volume.get("name").text().equals(name)) {
                Path files = Files.createDirectories(dir.resolve(name + "-" + podName));
                Files.writeString(
                        files.resolve("zoo.cfg"),
                        Manifest.find("ConfigMap", manifest)
                                .get("data", "zoo.cfg")
                                .text());
                return files + ":" + target + ":ro";
            }
        }
        Path claim = Files.createDirectories(dir.resolve(name + "-" + podName));
        sandbox.run(own + claim + "; chmod g+rws " + claim);
        return claim + ":" + target;
    }

    private int replicas() {
        return (Integer) set.get("spec", "replicas").value();
    }

    private String name(int ordinal) {
        return set.get("metadata", "name").text() + "-" + ordinal;
    }

    private static String words(List<Manifest> words) {
        return words.stream().map(word -> "'" + word.text() + "'").collect(joining(" "));
    }
}
