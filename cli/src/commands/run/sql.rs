//! Checks the options that only stores with SQL have: dialects, forms and scenarios.

use super::RunArgs;
use super::args::Task;
use tribunal_drivers::Driver;
use tribunal_drivers::sql::Forms;
use tribunal_runner::Workload;
use tribunal_runner::adapter::Mode;

pub(super) fn check(args: &RunArgs, driver: Option<&Driver>, workload: Workload) -> Result<(), String> {
    check_dialect(args)?;
    if !args.runs_scenarios() && (args.scenarios.is_some() || args.serial) {
        return Err("--scenarios and --serial need --workload scenarios".into());
    }
    if args.known.is_some() && (!args.runs_scenarios() || args.models.is_empty()) {
        return Err("--known needs --workload scenarios, and a model with -m".into());
    }
    if !args.runs_scenarios() && args.forms.is_empty() {
        return Ok(());
    }

    if !driver.map_or(args.dialect.is_some(), Driver::has_sql) {
        let what = if args.runs_scenarios() { "scenarios need" } else { "--forms needs" };
        return Err(format!("{what} SQL: a URL of PostgreSQL, MySQL or SQLite, or --adapter sql"));
    }
    if args.runs_scenarios() { check_scenarios(args) } else { check_forms(args, workload) }
}

fn check_dialect(args: &RunArgs) -> Result<(), String> {
    match (args.adapter_mode == Some(Mode::Sql), args.dialect, args.isolation) {
        (true, None, _) => Err("--adapter sql needs --dialect postgres, mysql or sqlite".into()),
        (false, Some(_), _) => Err("--dialect needs --adapter sql; a URL names its own".into()),
        (_, Some(dialect), Some(level)) if !dialect.isolations.contains(&level) => {
            Err(format!("the dialect {} has no isolation level {}", dialect.name, level.name()))
        }
        _ => Ok(()),
    }
}

fn check_scenarios(args: &RunArgs) -> Result<(), String> {
    let unfit = [
        ("second URL or --node", args.urls.len() + args.node.len() > 1),
        ("--read-url", !args.read_url.is_empty()),
        ("faults", !args.fault.is_empty() || args.fault_command.is_some()),
        ("--value-size", args.value_size.is_some()),
    ];
    if let Some((option, _)) = unfit.iter().find(|(_, is_given)| *is_given) {
        return Err(format!("scenarios take no {option}"));
    }

    let draws = !args.forms.is_empty() || args.serial || matches!(args.workload, Some(Task::Load(_)));
    if args.replay.is_some() && draws {
        return Err(
            "--replay runs its script as it stands, so it takes no --forms, --serial or other workload"
                .into(),
        );
    }
    Ok(())
}

fn check_forms(args: &RunArgs, workload: Workload) -> Result<(), String> {
    let names = Forms::names(workload);
    if names.is_empty() {
        return Err("--forms needs the workload scenarios, rw-register or list-append".into());
    }
    if Forms::new(workload, &args.chosen_forms().unwrap_or_default()).chosen().is_empty() {
        return Err(format!("{} has none of these forms; it has {}", workload.name(), names.join(", ")));
    }
    Ok(())
}

/// The forms that were asked for and that a workload under load did not send, each with the reason.
pub(super) fn skipped_forms(args: &RunArgs, forms: &Forms, workload: Workload) -> Vec<String> {
    let reason = |name: &&str| match forms.chosen().contains(name) {
        false => Some(format!("{name} (no form of {})", workload.name())),
        true => forms.lacking().contains(name).then(|| format!("{name} (the store lacks it)")),
    };
    let is_named =
        |name: &&str| args.forms.iter().any(|named| named == name) || forms.chosen().contains(name);
    args.chosen_forms()
        .unwrap_or_default()
        .into_iter()
        .filter(is_named)
        .filter_map(|name| reason(&name))
        .collect()
}
