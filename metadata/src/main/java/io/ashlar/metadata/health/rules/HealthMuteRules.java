package io.ashlar.metadata.health.rules;

import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.HealthMute;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import java.util.ArrayList;
import java.util.List;

/** Mutes of health conditions. Each change also drops the mutes that have expired. */
public final class HealthMuteRules {
    private HealthMuteRules() {}

    public static Result apply(Step step, HealthCommand command) {
        return switch (command) {
            case HealthCommand.NoteConditions c -> EventRules.note(step, c);
            case HealthCommand.SetChannel c -> ChannelRules.set(step, c);
            case HealthCommand.NoteDelivery c -> ChannelRules.note(step, c);
            case HealthCommand.MuteHealth c -> set(step, c);
        };
    }

    static Result set(Step step, HealthCommand.MuteHealth command) {
        HealthMute mute = command.mute();
        if (mute.code().isEmpty()
                || !Names.isWord(mute.code(), Limits.NAME_MAX)
                || !Names.isWord(mute.subject(), Limits.HEALTH_SUBJECT_MAX)) {
            throw Rejection.invalid(
                    "this is not a health code and subject; copy them from 'ashlar health'");
        }
        Administration administration = step.state().administration();
        List<HealthMute> mutes = new ArrayList<>(administration.mutes());
        mutes.removeIf(other -> !other.isActive(command.nowMillis()));
        boolean existed =
                mutes.removeIf(other ->
                        other.code().equals(mute.code()) && other.subject().equals(mute.subject()));
        if (mute.isActive(command.nowMillis())) {
            mutes.add(mute);
        } else if (!existed) {
            throw Rejection.notFound(
                    "%s has no mute for %s; 'ashlar health' lists the mutes"
                            .formatted(
                                    mute.code(),
                                    mute.subject().isEmpty() ? "all subjects" : mute.subject()));
        }
        if (mutes.size() > Limits.HEALTH_MUTES_MAX) {
            throw Rejection.invalid(
                    "there are "
                            + Limits.HEALTH_MUTES_MAX
                            + " mutes already; remove some, or mute the code for all subjects");
        }
        return step.applied(step.state().withAdministration(administration.withMutes(mutes)));
    }
}
