package io.ashlar.metadata.cluster.rules;

import static io.ashlar.metadata.cluster.rules.LayoutRules.keepingLayouts;

import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.rules.QosRules;
import java.util.List;

/** Passes each {@link ClusterCommand} to its rules. */
public final class ClusterRules {
    private static final CodingRules CODING = new CodingRules();

    private ClusterRules() {}

    public static Result apply(Step step, ClusterCommand command) {
        return switch (command) {
            case ClusterCommand.Batch c -> applyAll(step, c.changes());
            case ClusterCommand.InitializeCluster c -> NodeRules.initialize(step, c);
            case ClusterCommand.RegisterNode c -> NodeRules.register(step, c);
            case ClusterCommand.Announce c -> UpgradeRules.announce(step, c);
            case ClusterCommand.FinalizeUpgrade c -> UpgradeRules.finalizeUpgrade(step, c);
            case ClusterCommand.SetAdminState c -> NodeRules.setAdminState(step, c);
            case ClusterCommand.BeginMaintenance c -> MaintenanceRules.begin(step, c);
            case ClusterCommand.EndMaintenance c -> MaintenanceRules.end(step, c);
            case ClusterCommand.ReplaceNode c -> NodeRules.replace(step, c);
            case ClusterCommand.SetNode c -> keepingLayouts(step, NodeRules.set(step, c));
            case ClusterCommand.ReturnNode c -> NodeRules.returnNode(step, c);
            case ClusterCommand.RemoveNode c ->
                    keepingLayouts(step, NodeRules.remove(step, c.node(), false));
            case ClusterCommand.DiscardNode c ->
                    keepingLayouts(step, NodeRules.remove(step, c.node(), true));
            case ClusterCommand.SetVoters c -> keepingLayouts(step, NodeRules.setVoters(step, c));
            case ClusterCommand.SetFailover c ->
                    step.applied(
                            step.state()
                                    .withAdministration(
                                            step.state().administration().withFailover(c.mode())));
            case ClusterCommand.NameCluster c -> name(step, c.name());
            case ClusterCommand.CreatePool c -> PoolRules.create(step, c, PoolLayout.ANY);
            case ClusterCommand.CreatePoolWithLayout c ->
                    keepingLayouts(step, PoolRules.create(step, c.create(), c.layout()));
            case ClusterCommand.SetLayout c -> keepingLayouts(step, LayoutRules.setLayout(step, c));
            case ClusterCommand.DescribeNode c -> LayoutRules.describe(step, c);
            case ClusterCommand.SetNodeSite c -> keepingLayouts(step, LayoutRules.setSite(step, c));
            case ClusterCommand.SetDeviceClass c ->
                    keepingLayouts(step, LayoutRules.setClass(step, c));
            case ClusterCommand.PreferSite c -> LayoutRules.prefer(step, c);
            case ClusterCommand.CompressPool c -> PoolRules.compress(step, c);
            case ClusterCommand.SplitPool c -> SplitRules.split(step, c);
            case ClusterCommand.SetReplicas c ->
                    keepingLayouts(step, ReplicaCountRules.set(step, c));
            case ClusterCommand.RaiseInSyncMin c -> ReplicaCountRules.raiseMinimum(step, c);
            case ClusterCommand.SetCoding c -> CODING.set(step, c);
            case ClusterCommand.PlaceFragments c -> CODING.place(step, c);
            case ClusterCommand.ReportStripes c -> CODING.report(step, c, false);
            case ClusterCommand.ReportRemnants c -> CODING.report(step, c.report(), true);
            case ClusterCommand.ReportInventory c -> CodingRules.reportInventory(step, c);
            case ClusterCommand.ReportHolders c -> CODING.reportHolders(step, c);
            case ClusterCommand.ReportDamage c -> CodingRules.reportDamage(step, c);
            case ClusterCommand.DeletePool c -> PoolRules.delete(step, c);
            case ClusterCommand.ReconfigureGroup c -> GroupRules.reconfigure(step, c);
            case ClusterCommand.ResumeGroup c -> GroupRules.resume(step, c);
            case ClusterCommand.DemotePrimary c -> GroupRules.demote(step, c);
            case ClusterCommand.ReportDivergence c -> NodeRules.reportDivergence(step, c);
            case ClusterCommand.ReportRestore c -> RecoveryRules.reportRestore(step, c);
            case ClusterCommand.MoveReplica c -> GroupRules.moveReplica(step, c);
            case ClusterCommand.NoteScrubs c -> GroupRules.noteScrubs(step, c);
            case ClusterCommand.DrainDevice c ->
                    keepingLayouts(step, NodeRules.drainDevice(step, c));
            case ClusterCommand.SetRdmaPortals c -> NodeRules.setRdmaPortals(step, c);
            case ClusterCommand.RetargetGroup c -> PoolRules.retarget(step, c);
            case ClusterCommand.SetPoolLatency c -> QosRules.setLatency(step, c);
            case ClusterCommand.LimitPool c -> QosRules.limitPool(step, c);
            case ClusterCommand.ClaimControllerRange c -> NodeRules.claimControllerRange(step, c);
            case ClusterCommand.ReleaseVolumes c -> RecoveryRules.release(step, c);
            case ClusterCommand.FinishRecovery _ -> RecoveryRules.finish(step);
        };
    }

    private static Result name(Step step, String name) {
        if (!name.isEmpty() && !Names.isName(name)) {
            throw Rejection.invalid("cluster name " + Names.quoted(name) + ": " + Names.NAME_RULE);
        }
        ControlState state = step.state();
        return step.applied(state.withAdministration(state.administration().withClusterName(name)));
    }

    private static Result applyAll(Step step, List<Command> changes) {
        Result result = step.applied(step.state());
        for (Command change : changes) {
            result = step.on(result.state()).apply(change);
        }
        return result;
    }
}
