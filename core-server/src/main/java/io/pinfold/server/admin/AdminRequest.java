package io.pinfold.server.admin;

import io.pinfold.server.engine.EngineView;

/**
 * One question of an operator. Confined to the node loop.
 *
 * @param info what does not change
 * @param view the member
 * @param nowNanos the time on the engine's clock
 * @param directory what is on the disk
 */
record AdminRequest(MemberInfo info, EngineView view, long nowNanos, DataDirectoryInfo directory) {
    AdminRequest(MemberInfo info, EngineView view, long nowNanos) {
        this(info, view, nowNanos, info.directory().get());
    }

    /** {@return whether clients are served, if only with reads} */
    boolean isServing() {
        return view.status().serving() || view.readOnly();
    }
}
