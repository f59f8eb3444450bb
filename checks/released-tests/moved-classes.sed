# Keeps the released tests compiling that only mention an internal class that has moved since.
s/CompletableFuture<Integer> childVersion(String path)/CompletableFuture<Versions> versions(String path)/
s/request(() -> childVersions.getOrDefault(path, 0))/request(() -> new Versions(0, childVersions.getOrDefault(path, 0)))/
# Three tests need an item that stays held. A delay of an hour is now stored in the background, so they would fail only at times.
s/\(next([a-z]*)\.nack(Duration\.\)ofHours(1))/\1ofMinutes(1))/
# The queue's format has moved to a package of its own.
s/^package io\.pinfold\.queue\(\.source\)\{0,1\};$/& import io.pinfold.queue.format.*;/
s/io\.pinfold\.queue\.source\.Item;/io.pinfold.queue.format.Item;/
s/SourceLayout\.PAUSED/QueueNames.PAUSED/
s/SourceLayout\.bucketNumber/QueueNames.bucketNumber/
s/Envelope\.of(PutOptions\.DEFAULT, /PutOptions.DEFAULT.envelope(/
