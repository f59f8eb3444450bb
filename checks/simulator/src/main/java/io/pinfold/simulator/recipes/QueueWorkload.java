package io.pinfold.simulator.recipes;

import io.pinfold.queue.CuratorQueueKind;
import io.pinfold.testing.sim.SimContext;

/**
 * Producers and consumers of a queue, and a program for its dead letters; some simulations also have programs with
 * Apache Curator. Confined to the simulation thread.
 */
final class QueueWorkload implements RecipeWorkload {
    private final SimContext context;

    private final SharedQueue sharedQueue;
    private final ProgramGroup programs = new ProgramGroup();

    QueueWorkload(WorkloadContext workloadContext) {
        this.context = workloadContext.environment();
        this.sharedQueue = new SharedQueue(workloadContext);
        boolean strict = sharedQueue.isStrict();
        for (int i = strict ? 0 : context.below("queue.producers", 2); i >= 0; i--) {
            programs.add(new Program(context, "producer" + i, new QueueProducer(sharedQueue)));
        }
        QueueConsumer consumer = new QueueConsumer(sharedQueue);
        for (int i = strict ? 0 : 1 + context.below("queue.consumers", 2); i >= 0; i--) {
            programs.add(new Program(context, "consumer" + i, consumer));
        }
        programs.add(new Program(context, "undertaker", new DeadLetterProgram(sharedQueue)));
        StoredDelays delays = sharedQueue.delays();
        if (delays != null) {
            programs.add(new Program(context, "operator", run -> delays.operate(run, sharedQueue.queue(run))));
        }
        CuratorQueueKind kind = sharedQueue.curatorKind();
        if (kind != null && !strict) {
            CuratorQueueProgram items = new CuratorQueueProgram(sharedQueue, kind);
            programs.add(new CuratorProgram(context, "curator-producer", items::put));
            programs.add(new CuratorProgram(context, "curator-consumer", items::take));
        }
    }

    @Override
    public ProgramGroup programs() {
        return programs;
    }

    @Override
    public void calm() {
        programs.calm();
    }

    @Override
    public void requireDone() {
        sharedQueue.checker().end(new Postponed(context, SharedQueue.PATH)::contains);
    }

    @Override
    public void end() {
        programs.end();
        StoredDelays delays = sharedQueue.delays();
        if (delays != null) {
            delays.end();
        }
    }

    @Override
    public long successes() {
        return sharedQueue.checker().deliveries();
    }
}
