/**
 * The web console on a member's admin port: its pages, what they show, and what they may change.
 * Their scripts are in the resource directory {@code web}.
 *
 * <h2>Reading the implementation</h2>
 *
 * <dl>
 *   <dt>Requests: begin with {@code WebConsole}
 *   <dd>It serves {@code StaticFiles}, views and changes, after {@code RequestGuard} has checked the origin. {@code ChangeRequests}
 *       makes the changes.
 *   <dt>Logins: begin with {@code Viewers}
 *   <dd>A {@code Viewer} has the permissions of a client, and {@code Clients} act for it.
 *   <dt>Views: begin with {@code Views}
 *   <dd>Each {@code View} answers a {@code Query} with JSON. {@code ZnodeView} is a typical one, and {@code DatedView} marks
 *       answers that may be out of date.
 *   <dt>Open pages: begin with {@code EventStream}
 *   <dd>{@code LiveUpdates} tells each stream what has changed, and its {@code ReadSchedule} decides when a view is read again.
 *   <dt>What views share: begin with {@code RecipeIndex}
 *   <dd>It finds the recipes in the tree. {@code RecipeHistory} and {@code KeptChanges} remember the past, and
 *       {@code MemberQueries} asks the node loop.
 * </dl>
 */
package io.pinfold.console;
