package io.ashlar.control.core;

import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectView;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The project of the request that the current thread handles (ADR 36). While it is set, {@link
 * ControlAccess} returns the project's view of the state and wraps every command for the project,
 * so handlers need not know about projects. Threads that a handler starts do not inherit it.
 */
public final class ProjectContext {
    private static final ScopedValue<ProjectContext> CURRENT = ScopedValue.newInstance();

    private final String project;

    /**
     * The last view, which a handler may ask for many times, and the state that it was made from.
     */
    private @Nullable ControlState view;

    private @Nullable ControlState viewed;

    private ProjectContext(String project) {
        this.project = project;
    }

    /**
     * @param project empty for a caller who is not limited to one
     */
    public static <T> T call(String project, Supplier<T> handler) {
        return ScopedValue.where(CURRENT, new ProjectContext(project)).call(handler::get);
    }

    /** Empty if the caller is not limited to a project. */
    public static String project() {
        return CURRENT.isBound() ? CURRENT.get().project : "";
    }

    /** The cluster-wide name of what the caller calls {@code name}. */
    public static String qualified(String name) {
        return project().isEmpty() ? name : Projects.qualified(project(), name);
    }

    static ControlState visible(ControlState state) {
        return project().isEmpty() ? state : CURRENT.get().viewOf(state);
    }

    @SuppressWarnings("ReferenceEquality") // states are immutable, and comparing them is slow
    private ControlState viewOf(ControlState state) {
        if (view == null || viewed != state) {
            view = ProjectView.of(state, project);
            viewed = state;
        }
        return view;
    }
}
