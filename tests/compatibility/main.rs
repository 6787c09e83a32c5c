//! Runs the commands and stored files of earlier releases with the current program.

mod changes;
mod drivers;
mod json;
mod links;
mod options;
mod release;
mod release_077ffa20;
mod transcript;

mod release_9de6826a {
    use crate::release::Release;
    use crate::{options, transcript};

    const RELEASE: Release = Release { name: "9de6826a" };

    #[test]
    fn every_option_is_accepted() {
        options::check(&RELEASE, "options.txt");
    }

    #[test]
    fn examples_give_the_same_results() {
        transcript::check(&RELEASE, "examples");
    }

    #[test]
    fn json_output_keeps_its_keys() {
        transcript::check(&RELEASE, "json");
    }

    #[test]
    fn scenarios_give_the_same_runs() {
        transcript::check(&RELEASE, "scenarios");
    }

    #[test]
    fn scripts_give_the_same_results() {
        transcript::check(&RELEASE, "scripts");
    }

    #[test]
    fn schedules_play() {
        transcript::check(&RELEASE, "schedules");
    }

    #[test]
    fn failures_branches_and_links_give_the_same_runs() {
        transcript::check(&RELEASE, "replays");
    }

    #[test]
    fn hunts_continue_coverage_and_know_failures() {
        transcript::check(&RELEASE, "nights");
    }

    #[test]
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    #[ignore = "needs Python and namespaces"]
    fn failures_and_coverage_of_servers_open() {
        transcript::check(&RELEASE, "servers");
    }
}

mod release_39550568 {
    use crate::release::Release;
    use crate::{links, options, transcript};

    const RELEASE: Release = Release { name: "39550568" };

    #[test]
    fn every_option_is_accepted() {
        options::check(&RELEASE, "options.txt");
    }

    #[test]
    fn examples_give_the_same_results() {
        transcript::check(&RELEASE, "examples");
    }

    #[test]
    fn json_output_keeps_its_keys() {
        transcript::check(&RELEASE, "json");
    }

    #[test]
    fn sentences_give_the_same_runs() {
        transcript::check(&RELEASE, "sentences");
    }

    #[test]
    fn scenarios_give_the_same_runs() {
        transcript::check(&RELEASE, "scenarios");
    }

    #[test]
    fn failures_and_saved_branches_give_the_same_runs() {
        transcript::check(&RELEASE, "replays");
    }

    #[test]
    fn experiments_give_the_same_results() {
        transcript::check(&RELEASE, "experiments");
    }

    #[test]
    fn nines_keeps_its_keys() {
        transcript::check(&RELEASE, "nines");
    }

    #[test]
    fn results_of_shards_merge() {
        transcript::check(&RELEASE, "shards");
    }

    #[test]
    fn links_give_the_same_runs() {
        links::check(&RELEASE);
    }

    #[test]
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    #[ignore = "needs namespaces"]
    fn packed_failures_and_programs_run() {
        transcript::check(&RELEASE, "packed");
    }
}

mod release_cb24a9e2 {
    use crate::release::Release;
    use crate::{drivers, options, transcript};

    const RELEASE: Release = Release { name: "cb24a9e2" };

    #[test]
    fn every_option_is_accepted() {
        options::check(&RELEASE, "options.txt");
    }

    #[test]
    fn examples_give_the_same_results() {
        transcript::check(&RELEASE, "examples");
    }

    #[test]
    fn json_output_keeps_its_keys() {
        transcript::check(&RELEASE, "json");
    }

    #[test]
    fn scenarios_give_the_same_runs() {
        transcript::check(&RELEASE, "scenarios");
    }

    #[test]
    fn saved_branches_give_the_same_runs() {
        transcript::check(&RELEASE, "branches");
    }

    #[test]
    fn histories_get_the_same_verdicts() {
        transcript::check(&RELEASE, "histories");
    }

    #[test]
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    #[ignore = "needs Python and namespaces"]
    fn faults_failures_and_shards_of_servers_repeat() {
        transcript::check(&RELEASE, "faults-of-servers");
    }

    #[test]
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    #[ignore = "needs Python and namespaces"]
    fn drivers_and_test_commands_run() {
        transcript::check(&RELEASE, "workloads");
    }

    #[test]
    fn built_in_drivers_read_every_operation() {
        drivers::check(&RELEASE);
    }
}

mod release_47a0bbad {
    use crate::release::Release;
    use crate::{drivers, options, transcript};

    const RELEASE: Release = Release { name: "47a0bbad" };

    #[test]
    fn every_option_is_accepted() {
        options::check(&RELEASE, "options.txt");
    }

    #[test]
    fn examples_give_the_same_results() {
        transcript::check(&RELEASE, "examples");
    }

    #[test]
    fn exit_codes_are_the_same() {
        transcript::check(&RELEASE, "exit-codes");
    }

    #[test]
    fn json_output_keeps_its_keys() {
        transcript::check(&RELEASE, "json");
    }

    #[test]
    fn scenarios_give_the_same_runs() {
        transcript::check(&RELEASE, "scenarios");
    }

    #[test]
    fn schedules_and_failures_replay() {
        transcript::check(&RELEASE, "replays");
    }

    #[test]
    fn experiments_and_claims_give_the_same_results() {
        transcript::check(&RELEASE, "experiments");
    }

    #[test]
    fn histories_get_the_same_verdicts() {
        transcript::check(&RELEASE, "histories");
    }

    #[test]
    fn results_of_shards_merge() {
        transcript::check(&RELEASE, "shards");
    }

    #[test]
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    fn scenarios_of_servers_open() {
        transcript::check(&RELEASE, "servers");
    }

    #[test]
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    #[ignore = "needs Python and namespaces"]
    fn servers_drivers_and_nodes_run() {
        transcript::check(&RELEASE, "supervised");
    }

    #[test]
    fn built_in_drivers_read_every_operation() {
        drivers::check(&RELEASE);
    }
}

mod release_1638fea {
    use crate::release::Release;
    use crate::{options, transcript};

    const RELEASE: Release = Release { name: "1638fea" };

    #[test]
    fn every_option_is_accepted() {
        options::check(&RELEASE, "options.txt");
    }

    #[test]
    #[ignore = "needs splitbrain-maelstrom: run with --workspace"]
    fn every_maelstrom_option_is_accepted() {
        options::check(&RELEASE, "maelstrom-options.txt");
    }

    #[test]
    fn examples_give_the_same_results() {
        transcript::check(&RELEASE, "examples");
    }

    #[test]
    fn exit_codes_are_the_same() {
        transcript::check(&RELEASE, "exit-codes");
    }

    #[test]
    fn json_output_keeps_its_keys() {
        transcript::check(&RELEASE, "json");
    }

    #[test]
    fn scenarios_give_the_same_runs() {
        transcript::check(&RELEASE, "scenarios");
    }

    #[test]
    fn schedules_and_failures_replay() {
        transcript::check(&RELEASE, "replays");
    }

    #[test]
    fn schedules_of_changed_protocols_play() {
        transcript::check(&RELEASE, "former");
    }

    #[test]
    fn experiments_and_claims_give_the_same_results() {
        transcript::check(&RELEASE, "experiments");
    }

    #[test]
    fn histories_get_the_same_verdicts() {
        transcript::check(&RELEASE, "histories");
    }
}

mod release_b049b61 {
    use crate::release::Release;
    use crate::{options, transcript};

    const RELEASE: Release = Release { name: "b049b61" };

    #[test]
    fn every_option_is_accepted() {
        options::check(&RELEASE, "options.txt");
    }

    #[test]
    fn examples_give_the_same_verdicts() {
        transcript::check(&RELEASE, "examples");
    }

    #[test]
    fn stored_files_keep_their_verdicts_and_keys() {
        transcript::check(&RELEASE, "files");
    }
}
