//! The operator, who carries out the administrative operations of a run, one step after the other.
//!
//! A change of the members cannot be left half done, so its commands are repeated until they succeed, on one member after the
//! other. One node at most is outside of the cluster, and it is added again when the faults end.

use std::collections::VecDeque;

use sim::__private::Named;
use sim::protocol::observation::SkipReason;
use sim::{ActionKind, ReplicaSet};

use super::file::{Cluster, Command};

/// With this many steps waiting, the operator accepts no further operation.
const STEPS_MAX: usize = 16;

/// What a machine does for the operator.
#[derive(Clone, Copy, Debug)]
pub(super) enum Task {
    /// It runs the command with this name.
    Run(&'static str, &'static Command),
    /// Its node stops, and gets an empty disk.
    Wipe,
    /// Its node starts on that disk.
    Join,
    /// Its node restarts with the command `upgrade`.
    Upgrade,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    pub task: Task,
    /// The node that the step is about.
    pub target: u8,
    /// The machine that carries it out.
    pub machine: u8,
    /// Whether it changes the members.
    is_binding: bool,
    /// How often it has failed.
    pub failures: u32,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Operator {
    steps: VecDeque<Step>,
    /// The node that is outside of the cluster once all steps are done.
    outside: Option<u8>,
    /// Whether every command is repeated until it succeeds.
    pub insists: bool,
}

impl Operator {
    /// Plans the steps of an action, in a cluster of this many nodes. `target` is the node that the action aims at.
    pub fn plan(
        &mut self,
        (cluster, nodes): (&'static Cluster, u8),
        what: ActionKind,
        (target, leader): (u8, Option<u8>),
    ) -> Result<(), SkipReason> {
        let (admin, all) = (&cluster.admin, ReplicaSet::first(nodes));
        let run = |name, command: &'static Option<Command>| command.as_ref().map(|command| Task::Run(name, command));
        let on = |machine, target, task| Step { task, target, machine, is_binding: false, failures: 0 };
        let (target, tasks) = match (what, self.outside) {
            _ if self.steps.len() >= STEPS_MAX => return Err(SkipReason::NotAllowed),
            (_, outside) if let Some(named) = Named::of(&what) => {
                let task = match named {
                    Named::Admin { name, .. } => {
                        let (name, command) = admin.command(name).ok_or(SkipReason::NotAllowed)?;
                        Some(Task::Run(name, command))
                    }
                    _ => cluster.role(target, nodes).upgrade.as_ref().map(|_| Task::Upgrade),
                };
                let task = task.filter(|_| outside != Some(target)).ok_or(SkipReason::NoTarget)?;
                self.steps.push_back(on(target, target, task));
                return Ok(());
            }
            (ActionKind::Transfer { .. }, outside) => {
                let target = if leader == Some(target) { (target + 1) % nodes } else { target };
                let task = run("transfer", &admin.transfer).filter(|_| outside != Some(target));
                self.steps.push_back(on(leader.unwrap_or(target), target, task.ok_or(SkipReason::NoTarget)?));
                return Ok(());
            }
            (ActionKind::Wipe { .. }, None) => {
                (target, [Some(Task::Wipe), run("replace", &admin.replace), Some(Task::Join)])
            }
            (ActionKind::Reconfigure { members }, None) if all.without(members).len() == 1 && nodes > 1 => {
                self.outside = all.without(members).iter().next().map(|id| id.0);
                (self.outside.unwrap_or(0), [run("remove", &admin.remove), Some(Task::Wipe), None])
            }
            (ActionKind::Reconfigure { members }, Some(outside)) if members.0 >> outside & 1 == 1 => {
                self.outside = None;
                (outside, [run("add", &admin.add), Some(Task::Join), None])
            }
            _ => return Err(SkipReason::NoTarget),
        };
        let member = leader.filter(|leader| *leader != target).unwrap_or((target + 1) % nodes);
        let step = |task| Step {
            is_binding: true,
            ..on(if matches!(task, Task::Run(..)) { member } else { target }, target, task)
        };
        self.steps.extend(tasks.into_iter().flatten().map(step));
        Ok(())
    }

    /// The faults have ended.
    pub fn heal(&mut self, cluster: (&'static Cluster, u8), leader: Option<u8>) {
        self.steps.retain(|step| step.is_binding || self.insists);
        if let Some(outside) = self.outside.take() {
            let add = cluster.0.admin.add.as_ref().map(|command| Task::Run("add", command));
            let member = leader.filter(|leader| *leader != outside).unwrap_or((outside + 1) % cluster.1);
            let step =
                |(task, machine)| Some(Step { task: task?, target: outside, machine, is_binding: true, failures: 0 });
            self.steps.extend([(add, member), (Some(Task::Join), outside)].into_iter().filter_map(step));
        }
    }

    /// Whether all nodes are members, and no step is left.
    pub fn is_idle(&self) -> bool {
        self.outside.is_none() && self.step().is_none()
    }

    /// The step that is due.
    pub fn step(&self) -> Option<Step> {
        self.steps.front().copied()
    }

    /// Whether this node is on its way out of the cluster. It may then end by itself.
    pub fn is_leaving(&self, node: u8) -> bool {
        self.steps
            .front()
            .is_some_and(|step| step.target == node && step.is_binding && !matches!(step.task, Task::Join))
    }

    /// The step that is due has ended.
    pub fn done(&mut self, has_succeeded: bool, nodes: u8) {
        let is_repeated = |step: &&mut Step| !has_succeeded && (step.is_binding || self.insists);
        let Some(step) = self.steps.front_mut().filter(is_repeated) else {
            self.steps.pop_front();
            return;
        };
        step.failures += 1;
        if step.is_binding {
            let mut others = (1..=nodes).map(|distance| (step.machine + distance) % nodes);
            step.machine = others.find(|machine| *machine != step.target).unwrap_or(step.machine);
        }
    }
}
