//! The service that clients get from the reference protocol, in simulated time: the yardstick, and what faults and
//! background work cost. A change of the protocol that makes it slower changes these figures.

use expect_test::expect;
use scenarios::ScenarioType;
use sim::base::time::MICROSECOND;
use sim::observers::service::Service;
use sim::{RunOptions, World};
use vsr::Vsr;

/// Requests per second, and the median latency, the 99th percentile and the median longest outage in milliseconds.
fn service(name: &str) -> String {
    let scenario = ScenarioType::from_name(name).expect("a scenario").create_scenario();
    let (mut world, mut service) = (World::of::<Vsr>(), Service::default());
    for seed in 0..200 {
        service.merge(&world.run(&scenario.random_case("vsr", &[], seed), RunOptions::PLAIN).service);
    }
    let Service { latencies, outages, .. } = &service;
    let times = [latencies.percentile(50), latencies.percentile(99), outages.percentile(50)];
    let [median, p99, outage] = times.map(|time| (time / MICROSECOND) as f64 / 1000.0);
    format!("{name:28}{:>4}/s {median:>8.1} {p99:>8.1} {outage:>8.1}\n", service.rate())
}

#[test]
#[allow(clippy::needless_raw_string_hashes)] // expect-test writes them.
fn the_service_is_as_good_as_it_was() {
    let scenarios =
        ["baseline", "gray_failures", "gray_failure_slow_disk", "scrub_completes_tour", "primary_abdicate_partition"];
    let table: String = scenarios.into_iter().map(service).collect();
    expect![[r#"
        baseline                      42/s      6.1      8.2      8.2
        gray_failures                 29/s      6.1    229.4    163.8
        gray_failure_slow_disk        29/s      6.1    393.2    196.6
        scrub_completes_tour          21/s      6.1    327.7      8.2
        primary_abdicate_partition    29/s      6.1    327.7    262.1
    "#]]
    .assert_eq(&table);
}
