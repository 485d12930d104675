package io.ashlar.metadata.projects;

import io.ashlar.metadata.model.Command;

/** The commands for projects and quotas. */
public sealed interface ProjectCommand extends Command {
    /**
     * Applies a change on behalf of a project. Names in it are local to the project, it can refer
     * only to the project's objects, and what it creates joins the project.
     */
    record InProject(String project, Command change) implements ProjectCommand {
        public InProject {
            Command.checkIsNoRequest(change);
        }
    }

    /** Creates a project. One that exists must have the same quotas. */
    record CreateProject(String project, ProjectAmounts quotas) implements ProjectCommand {}

    /** Replaces a project's quotas. They may be below its usage, which then cannot grow. */
    record SetQuotas(String project, ProjectAmounts quotas) implements ProjectCommand {}

    /** Deletes a project that has nothing in it. */
    record DeleteProject(String project) implements ProjectCommand {}

    /** Puts a host into a project, or takes it out. */
    record AssignHost(String project, String host, boolean isMember) implements ProjectCommand {}
}
