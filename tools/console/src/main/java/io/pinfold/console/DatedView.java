package io.pinfold.console;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Says with each answer of a view if it may be out of date: see {@link MemberState}. */
record DatedView(View view, MemberQueries queries) implements View {
    @Override
    public Set<Refresh> refresh() {
        return view.refresh();
    }

    @Override
    public Duration pause() {
        return view.pause();
    }

    @Override
    public boolean mayBeExpensive() {
        return view.mayBeExpensive();
    }

    @Override
    public CompletableFuture<String> read(Viewer viewer, Query query) {
        return view.read(viewer, query).thenCombine(queries.askAt(MemberState::of), DatedView::dated);
    }

    private static String dated(String json, MemberState state) {
        return state.isOutdated()
                ? Json.with("outdated", "this member " + state.obstacle() + ", so this may be out of date", json)
                : json;
    }
}
