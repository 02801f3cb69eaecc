//! Scenarios a second on SQLite, with their check, and the peak memory of the process after runs of growing length.

use std::time::Instant;

fn main() {
    let folder = tempfile::tempdir().expect("a folder");
    let store = format!("sqlite:{}", folder.path().join("store.db").display());
    let history = folder.path().join("history.jsonl").display().to_string();

    for scenarios in [2_000_u32, 10_000, 50_000] {
        let count = scenarios.to_string();
        let options = "--workload scenarios --seed 1 -m strict-serializable --scenarios".split(' ');
        let args =
            ["tribunal", "run", &store, "--history", &history].into_iter().chain(options).chain([&*count]);

        let (mut stdout, mut stderr) = (Vec::new(), Vec::new());
        let begin = Instant::now();
        let code = tribunal_cli::run(args, std::io::empty(), &mut stdout, &mut stderr);
        let rate = f64::from(scenarios) / begin.elapsed().as_secs_f64();

        assert_eq!(code, 0, "{}", String::from_utf8_lossy(&[stderr, stdout].concat()));
        println!("{scenarios:>6} scenarios: {rate:.0} a second, peak memory {}", peak_memory());
    }
}

fn peak_memory() -> String {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    status.lines().find_map(|line| line.strip_prefix("VmHWM:")).map_or("unknown", str::trim).into()
}
