package io.pinfold.locks;

import io.pinfold.Acl;
import io.pinfold.ConnectionLostException;
import io.pinfold.CreateMode;
import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.SessionExpiredException;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Blocking;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.framework.Failures;
import io.pinfold.framework.ForwardingLease;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeasedNodes;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.framework.Waiting;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.GrantFuture;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A writer's lease that can become a reader's: it creates a second znode with the same sequence number, and then
 * deletes the first. Thread-safe like the lease.
 */
final class DowngradableLease extends ForwardingLease implements WriteLease {
    private final RecipeClient client;
    private final byte[] owner;
    private final List<Acl> acl;
    private final ReadLockThreads readers;
    private volatile Consumer<Lease> onDowngrade = reader -> {};

    DowngradableLease(RecipeClient client, Lease place, byte[] owner, List<Acl> acl, ReadLockThreads readers) {
        super(place);
        this.client = client;
        this.owner = owner;
        this.acl = acl;
        this.readers = readers;
    }

    /** Passes the reader's lease to a listener before this lease is closed. */
    void onDowngrade(Consumer<Lease> listener) {
        onDowngrade = listener;
    }

    @Override
    public Lease downgrade() throws InterruptedException {
        Blocking.failIfInterrupted();
        return readers.add(Waiting.forever(downgradeAsync()));
    }

    @Override
    public CompletableFuture<Lease> downgradeAsync() {
        CompletableFuture<Lease> answer = new GrantFuture<>(Lease::close);
        createReader(answer, 0);
        return answer;
    }

    private void createReader(CompletableFuture<Lease> answer, int retries) {
        SerialExecutor callbacks = new SerialExecutor(client.runtime().callbackExecutor());
        AsyncClient async = client.async(callbacks);
        Session session = client.session();
        String directory = ZnodePath.parent(path());
        String guid = client.runtime().newGuid();
        String name = ReadWriteQueue.asReader(ZnodePath.name(path()), guid);
        Op creation = new Op.Create(ZnodePath.child(directory, name), owner, acl, CreateMode.EPHEMERAL, -1);
        new GuardedCreation(client, async, this, directory, ReadWriteQueue.READERS.request(guid), List.of(creation))
                .start()
                .whenComplete((made, failure) -> callbacks.execute(() -> {
                    if (made != null) {
                        goOnAsReader(session, made, answer);
                    } else if (!(Failures.causeOf(failure) instanceof ConnectionLostException)) {
                        answer.completeExceptionally(reason(failure));
                    } else if (isOver()) {
                        answer.completeExceptionally(gone());
                    } else if (!answer.isDone()) { // the transaction had no effect
                        client.runtime()
                                .schedule(Attempts.outageDelay(retries), () -> createReader(answer, retries + 1));
                    }
                }));
    }

    private void goOnAsReader(Session session, GuardedCreation.Made made, CompletableFuture<Lease> answer) {
        Lease reader = LeasedNodes.hold(client, session, made.paths(), fencingToken());
        if (isOver() || session.id() != made.owner()) {
            reader.close();
            answer.completeExceptionally(gone());
        } else if (answer.isDone()) {
            reader.close();
        } else {
            onDowngrade.accept(reader);
            close();
            if (!answer.complete(reader)) {
                reader.close();
            }
        }
    }

    private PinfoldException reason(@Nullable Throwable failure) {
        PinfoldException cause = Failures.causeOf(failure);
        return cause instanceof SessionExpiredException ? gone() : cause;
    }

    private LeaseLostException gone() {
        return new LeaseLostException(path(), "The write lease " + path() + " is " + state());
    }
}
