/**
 * The replicated state and its rules: znodes, sessions, and how a request becomes a transaction. Deterministic and pure.
 *
 * <h2>Reading the implementation</h2>
 *
 * <dl>
 *   <dt>Committed state: begin with {@code DataTree}
 *   <dd>It applies each {@code Txn} to its {@code Znode} objects and its {@code SessionTable}. {@code ZnodesByPath},
 *       {@code ChildList} and {@code AclTable} are its indexes, and {@code TxnCodec} is the format of the log.
 *   <dt>From a request to a transaction: begin with {@code TxnPreparer}
 *   <dd>It checks a request by {@code WriteRules} and {@code CreateRules} against the {@code PendingTree}, which adds the
 *       uncommitted transactions to the committed state.
 *   <dt>Permissions: begin with {@code AccessControl}
 *   <dd>A {@code Caller} has the identities of a request. {@code AclRules} validates the lists that clients set.
 *   <dt>Limits: begin with {@code DataBudget}
 *   <dd>{@code DataSize} estimates the heap of znodes, and {@code Quotas} has the limits of subtrees.
 *   <dt>Snapshots: begin with {@code SnapshotRecordFormat}
 *   <dd>{@code SnapshotCapture} writes a tree while it changes, and {@code SnapshotRestore} reads one through {@code TreeBuilder}.
 * </dl>
 */
package io.pinfold.server.tree;
