package io.pinfold.internal.lease;

import io.pinfold.framework.Lease;

/**
 * A lease of work whose code the calling thread is running.
 *
 * @param path its znode in the caller's namespace, which may differ from that of the lease
 * @param lease the lease, which may be over
 * @param work the work
 */
public record EnclosingLease(String path, Lease lease, LeasedWork work) {}
