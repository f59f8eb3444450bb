package io.pinfold.server.admin;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.Role;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.MemberStatus;
import io.pinfold.server.engine.stats.Speeds;

/** Says in a few lines how a member sees its ensemble. Confined to the node loop. */
final class MembersReport {
    private MembersReport() {}

    static String of(AdminRequest request) {
        EngineView view = request.view();
        MemberStatus status = view.status();
        StringBuilder text = new StringBuilder();
        text.append("member ").append(request.info().memberId()).append(": ").append(role(status));
        String obstacle = view.readiness().reason();
        text.append('\n').append(obstacle.isEmpty() ? "ready" + disk(request) : "not ready: " + obstacle);
        if (request.info().ensemble()) {
            for (ClusterMember member : view.membership().members()) {
                boolean up = member.id() == request.info().memberId() || view.isLinked(member.id());
                text.append('\n').append(member.line()).append(up ? " is up" : " cannot be reached");
            }
            String difference = view.configurationDifference();
            text.append('\n')
                    .append(
                            difference.isEmpty()
                                    ? "the configuration file lists the same members"
                                    : "the configuration file lists other members: " + difference);
        }
        Speeds speeds = view.speeds();
        speeds.slowDisks(id -> true)
                .forEach(slow -> text.append("\nslow disk: ").append(slow));
        speeds.slowLinks(id -> true)
                .forEach(slow -> text.append("\nslow link: ").append(slow));
        MonitorProvider.Monitor monitor = request.info().monitor().get();
        text.append('\n').append(monitor.alarms()).append(monitor.unchecked());
        return text.toString().stripTrailing();
    }

    private static String disk(AdminRequest request) {
        String problem = request.info().dataDir() == null
                ? ""
                : DataDirectoryInfo.spaceProblem(request.directory().freeBytes() >> 20);
        return problem.isEmpty() ? "" : ", but this member " + problem;
    }

    private static String role(MemberStatus status) {
        if (status.role() == Role.LEADER) {
            return "leads epoch " + status.epoch();
        }
        return status.leader() == 0
                ? "has no leader"
                : "follows member " + status.leader() + ", epoch " + status.epoch();
    }
}
