/**
 * The alarms of a server and the metrics of its recipes, also when the web console is off. The thread of {@code MemberMonitor} finds them
 * out; everything that operators see is a rendering of its latest {@link io.pinfold.console.monitor.Health}.
 */
package io.pinfold.console.monitor;
