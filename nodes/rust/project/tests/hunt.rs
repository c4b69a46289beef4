use std::env;
use std::path::Path;
use std::process::Command;

#[test]
fn the_bank_keeps_its_invariant_under_faults() {
    let seeds = env::var("SEEDBED_SEEDS").unwrap_or_else(|_| "20".into());
    let shrink_time = env::var("SEEDBED_SHRINK_TIME").unwrap_or_else(|_| "20s".into());
    // A relative path keeps the reproducer valid in another checkout.
    let bank = Path::new(env!("CARGO_BIN_EXE_bank"));
    let bank = bank.strip_prefix(env!("CARGO_MANIFEST_DIR")).unwrap_or(bank);
    let status = Command::new("seedbed")
        .args(["test", "bank.textproto", "--explorer=auto"])
        .arg(format!("--command=\"{}\"", bank.display()))
        .arg(format!("--seeds={seeds}"))
        .arg(format!("--shrink-time={shrink_time}"))
        .status()
        .expect("install Seedbed, and put `seedbed` on the PATH");
    assert!(status.success(), "the test did not pass; its report is above");
}
