# Keeps the released tests compiling that only mention an internal class that has moved since.
s/^package io\.pinfold\.queue;/& import io.pinfold.queue.source.*;/
s/OwnLayout\.bucketNumber/SourceLayout.bucketNumber/g
s/PollingPolicy\.INTERVAL/java.time.Duration.ofMillis(500)/g
