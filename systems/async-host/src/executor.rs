//! The executor of a replica: it polls the replica's tasks, one at a time, on the thread of the simulation.
//!
//! Tasks run only while the replica handles an event, until none can continue. Which of those that can is next is drawn, so
//! that a run shows one of the orders that a runtime with several threads could produce. An event takes no time.
//!
//! Libraries start tasks and read clocks by functions without a receiver. So the state that these need is in a
//! thread-local variable while the tasks of a replica run, and in its executor otherwise.
//!
//! A fault is a task that gets no processor time for a while ([`Executor::starve`]).
//!
//! Left out: two tasks that run at the same time, and budgets that make a task give way.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::future::poll_fn;
use std::mem::{replace, swap, take};
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, Wake, Waker};

use sim::Time;
use sim::base::random::{below, prf};

use crate::tokio_runtime::{TICK, Tokio};

/// With more polls in one event, the tasks count as caught in an endless loop.
const POLLS_MAX: u32 = 100_000;

type Work = Pin<Box<dyn Future<Output = ()>>>;

/// What the tasks of a replica reach without a handle.
#[derive(Default)]
pub(crate) struct Current {
    /// The replica's clock.
    pub now: Time,
    /// Who waits for which time. The number distinguishes those who wait for the same.
    pub timers: BTreeMap<(Time, u64), Waker>,
    /// How many timers there have been.
    pub timers_set: u64,
    /// The tasks that were started since the last poll.
    spawned: Vec<Work>,
    /// The futures that the task which is polled has left to run beside itself.
    attached: Vec<Work>,
    key: u64,
    draws: u64,
}

thread_local! {
    static CURRENT: RefCell<Current> = RefCell::default();
}

/// Calls `body` with the state of the replica whose tasks are running.
pub(crate) fn current<T>(body: impl FnOnce(&mut Current) -> T) -> T {
    CURRENT.with_borrow_mut(body)
}

/// Makes a replica's state the current one until it is dropped, also by a panic.
struct Entered<'a>(&'a mut Current);

impl<'a> Entered<'a> {
    fn new(own: &'a mut Current) -> Self {
        current(|current| swap(current, own));
        Entered(own)
    }
}

impl Drop for Entered<'_> {
    fn drop(&mut self) {
        current(|current| swap(current, self.0));
    }
}

struct Task {
    work: Work,
    attached: Vec<Work>,
    /// It gets no processor time before.
    starved_until: Time,
    woken: Arc<Woken>,
    waker: Waker,
}

impl Task {
    fn poll(&mut self) -> Poll<()> {
        let context = &mut Context::from_waker(&self.waker);
        // An attached future that ends usually wakes this task, which is polled next anyway.
        loop {
            self.woken.0.store(false, Ordering::Relaxed);
            let before = self.attached.len();
            self.attached.retain_mut(|work| work.as_mut().poll(context).is_pending());
            if self.attached.len() == before {
                break;
            }
        }
        let poll = self.work.as_mut().poll(context);
        current(|current| self.attached.append(&mut current.attached));
        poll
    }
}

/// Whether a task can continue. Only the set of these tasks matters, and not the order in which they were woken.
struct Woken(AtomicBool);

impl Wake for Woken {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// The tasks of a replica.
#[derive(Default)]
pub(crate) struct Executor {
    current: Current,
    tasks: Vec<Task>,
    /// Before the state that its tasks may use when they are dropped.
    tokio: Option<Tokio>,
}

impl Executor {
    /// An executor whose tasks draw random numbers from the stream of this key. With `tokio`, they may use that runtime, too.
    pub fn new(key: u64, tokio: bool) -> Self {
        Executor {
            current: Current { key, ..Current::default() },
            tasks: Vec::new(),
            tokio: tokio.then(|| Tokio::new(key)),
        }
    }

    /// Starts a task. It runs at the next [`Executor::run`].
    pub fn spawn(&mut self, work: impl Future<Output = ()> + 'static) {
        self.current.spawned.push(Box::pin(work));
    }

    /// When a task can continue if nothing but the time passes.
    pub fn deadline(&self) -> Option<Time> {
        let timer = self.current.timers.first_key_value().map(|((deadline, _), _)| *deadline);
        let starved = self.tasks.iter().filter(|task| task.woken.0.load(Ordering::Relaxed));
        let tick = self.tokio.as_ref().map(|_| self.current.now + TICK);
        starved.map(|task| task.starved_until).chain(timer).chain(tick).min()
    }

    /// One of the tasks gets no processor time until then.
    pub fn starve(&mut self, random: u64, until: Time) {
        if !self.tasks.is_empty() {
            let place = below(random, self.tasks.len() as u64) as usize;
            self.tasks[place].starved_until = until;
        }
    }

    /// Polls tasks until none can continue. `random` draws which one is next.
    ///
    /// # Panics
    /// If a task panics, or if the tasks do not come to rest.
    pub fn run(&mut self, now: Time, mut random: impl FnMut() -> u64) {
        self.current.now = now;
        let later = self.current.timers.split_off(&(now + 1, 0));
        for waker in replace(&mut self.current.timers, later).into_values() {
            waker.wake();
        }
        let tasks = &mut self.tasks;
        let _entered = Entered::new(&mut self.current);
        // First of all, since the other tasks read tokio's clock.
        self.tokio.iter_mut().for_each(|tokio| tokio.run(now));
        // Whether its tasks have to run again: nobody says which of them can continue.
        let mut outdated = false;
        for _ in 0..POLLS_MAX {
            // A task of tokio cannot have anything attached, so those futures become tasks.
            let (spawned, unattached) = current(|current| (take(&mut current.spawned), take(&mut current.attached)));
            tasks.extend(spawned.into_iter().chain(unattached).map(|work| {
                let woken = Arc::new(Woken(AtomicBool::new(true)));
                Task { work, attached: Vec::new(), starved_until: 0, waker: woken.clone().into(), woken }
            }));
            let able = |(_, task): &(usize, &Task)| task.starved_until <= now && task.woken.0.load(Ordering::Relaxed);
            let chosen = match tasks.iter().enumerate().filter(able).count() {
                0 if outdated => {
                    self.tokio.iter_mut().for_each(|tokio| tokio.run(now));
                    outdated = false;
                    continue;
                }
                0 => return,
                1 => 0,
                count => below(random(), count as u64) as usize,
            };
            let (place, _) = tasks.iter().enumerate().filter(able).nth(chosen).expect("one of those that were counted");
            outdated = self.tokio.is_some();
            let _tokio = self.tokio.as_ref().map(Tokio::enter);
            if tasks[place].poll().is_ready() {
                let mut orphans = tasks.remove(place).attached;
                current(|current| current.spawned.append(&mut orphans));
            }
        }
        panic!("the tasks do not come to rest: {POLLS_MAX} polls in one event");
    }
}

/// The replica has crashed, or the run is over.
impl Drop for Executor {
    fn drop(&mut self) {
        let _entered = Entered::new(&mut self.current);
        self.tasks.clear();
        self.tokio = None;
        // Destructors may have started tasks, too.
        loop {
            let spawned = current(|current| take(&mut current.spawned));
            if spawned.is_empty() {
                break;
            }
        }
    }
}

/// The result of a task, once it has ended. The task runs on if this is dropped.
pub struct JoinHandle<T>(Arc<Mutex<Joined<T>>>);

struct Joined<T> {
    result: Option<T>,
    waits: Option<Waker>,
}

impl<T> Future for JoinHandle<T> {
    /// There is no error: a panic of a task is one of its replica, which ends all tasks.
    type Output = Result<T, Infallible>;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let mut joined = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(result) = joined.result.take() {
            return Poll::Ready(Ok(result));
        }
        joined.waits = Some(context.waker().clone());
        Poll::Pending
    }
}

/// Starts a task of the replica whose tasks are running.
pub fn spawn<F: Future<Output: 'static> + 'static>(future: F) -> JoinHandle<F::Output> {
    let joined = Arc::new(Mutex::new(Joined { result: None, waits: None }));
    let handle = JoinHandle(joined.clone());
    let work = async move {
        let result = future.await;
        let mut joined = joined.lock().unwrap_or_else(PoisonError::into_inner);
        joined.result = Some(result);
        if let Some(waker) = joined.waits.take() {
            waker.wake();
        }
    };
    current(|current| current.spawned.push(Box::pin(work)));
    handle
}

/// Lets a future run while the calling task goes on. Unlike [`spawn`], this adds no task: the future is polled just before its caller. So
/// a caller that waits for the future's effect has the same run as one that awaits the future itself.
pub async fn beside(future: impl Future<Output = ()> + 'static) {
    let mut work = Box::pin(future);
    if poll_fn(|context| Poll::Ready(work.as_mut().poll(context))).await.is_pending() {
        current(|current| current.attached.push(work));
    }
}

/// Random bits for the replica whose tasks are running.
pub fn random() -> u64 {
    current(|current| {
        current.draws += 1;
        prf(current.key, current.draws, 0, 0)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::{now, sleep_until, timeout};
    use std::cell::Cell;
    use std::rc::Rc;

    /// An executor, and a place where its tasks write numbers.
    fn setup<T>() -> (Executor, Rc<RefCell<Vec<T>>>) {
        (Executor::new(7, false), Rc::default())
    }

    #[test]
    fn tasks_wait_for_the_time_and_for_each_other() {
        let (mut executor, seen) = setup();
        let writes = seen.clone();
        executor.spawn(async move {
            let later = spawn(async {
                sleep_until(30).await;
                now()
            });
            let never = std::future::pending::<()>();
            assert!(timeout(sleep_until(20), never).await.is_err());
            writes.borrow_mut().push(now());
            let Ok(later) = later.await;
            writes.borrow_mut().push(later);
        });
        for time in [0, 10, 20, 30] {
            assert!(executor.deadline().is_none_or(|deadline| deadline >= time));
            executor.run(time, || 0);
        }
        assert_eq!((seen.take(), executor.deadline()), (vec![20, 30], None));
    }

    #[test]
    fn a_future_beside_a_task_does_not_hold_it_up_and_outlives_it() {
        let (mut executor, seen) = setup();
        let writes = seen.clone();
        executor.spawn(async move {
            for deadline in [10, 30] {
                let writes = writes.clone();
                let later = async move {
                    sleep_until(deadline).await;
                    writes.borrow_mut().push(("beside", now()));
                };
                beside(later).await;
            }
            sleep_until(20).await;
            writes.borrow_mut().push(("task", now()));
        });
        for time in [0, 10, 20, 30] {
            executor.run(time, || unreachable!("there is only one task to choose"));
        }
        assert_eq!(seen.take(), [("beside", 10), ("task", 20), ("beside", 30)]);
    }

    #[test]
    fn the_timers_of_tokio_follow_the_clock() {
        const MS: Time = 1_000_000;
        let seen: Rc<RefCell<Vec<Time>>> = Rc::default();
        let mut executor = Executor::new(7, true);
        let writes = seen.clone();
        executor.spawn(async move {
            let timer = tokio::spawn(tokio::time::sleep(std::time::Duration::from_millis(20)));
            timer.await.expect("it ends");
            writes.borrow_mut().push(now());
        });
        for time in [1_000, 1_015, 1_025, 1_030] {
            executor.run(time * MS, || 0);
            assert_eq!(executor.deadline(), Some(time * MS + TICK));
        }
        assert_eq!(seen.take(), [1_025 * MS]);
    }

    #[test]
    fn the_order_of_tasks_is_drawn() {
        let orders = [0, u64::MAX].map(|drawn| {
            let (mut executor, seen) = setup();
            for number in 0..3 {
                let seen = seen.clone();
                executor.spawn(async move { seen.borrow_mut().push(number) });
            }
            executor.run(0, || drawn);
            seen.take()
        });
        assert_eq!(orders, [[0, 1, 2], [2, 1, 0]]);
    }

    #[test]
    fn a_starved_task_waits_while_the_others_run() {
        let (mut executor, seen) = setup();
        for number in 0..2 {
            let seen = seen.clone();
            executor.spawn(async move {
                sleep_until(10).await;
                seen.borrow_mut().push((number, now()));
            });
        }
        executor.run(0, || 0);
        executor.starve(0, 50);
        executor.run(10, || 0);
        assert_eq!((seen.take(), executor.deadline()), (vec![(1, 10)], Some(50)));
        executor.run(50, || 0);
        assert_eq!(seen.take(), [(0, 50)]);
    }

    #[test]
    fn a_crash_drops_all_tasks_also_those_that_destructors_start() {
        struct Starts(Rc<Cell<u32>>);
        impl Drop for Starts {
            fn drop(&mut self) {
                self.0.set(self.0.get() + 1);
                if self.0.get() < 3 {
                    let next = Starts(self.0.clone());
                    spawn(async move {
                        let _next = next;
                    });
                }
            }
        }
        let (mut executor, _) = setup::<()>();
        let dropped = Rc::new(Cell::new(0));
        let first = Starts(dropped.clone());
        executor.spawn(async move {
            let _first = first;
            sleep_until(9).await;
        });
        executor.run(0, || 0);
        drop(executor);
        assert_eq!(dropped.get(), 3);
    }

    #[test]
    #[should_panic(expected = "do not come to rest")]
    fn an_endless_loop_is_a_panic() {
        let (mut executor, _) = setup::<()>();
        executor.spawn(std::future::poll_fn(|context| {
            context.waker().wake_by_ref();
            Poll::Pending
        }));
        executor.run(0, || 0);
    }
}
