//! Which inputs of the corpora `vopr regress` runs.

use std::collections::BTreeSet;

use scenarios::swarm;

use super::Arguments;
use engine::base::error::Error;
use engine::base::format;
use engine::base::terminal::{DOUBTFUL, grouped, styled, tell};
use engine::search::corpus;
use engine::search::fuzzing::seed_corpus;
use engine::search::ranking::{head_file, read_head};
use engine::search::targets::Target;
use engine::stored::by_system::system_folder;
use engine::systems::SystemEntry;

/// The default limits, with a head and without one.
const RANKED_MAX: usize = 1_000;
const UNRANKED_MAX: usize = 300;

/// Where an input comes from, in the order of preference.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    /// A person has put it into a corpus.
    Named,
    Head,
    Corpus,
    Seeds,
}

/// A target and its inputs.
type Corpus = (Target, Vec<Vec<u8>>);

/// The best inputs. Among those of one source, the targets take turns.
pub(super) fn chosen(system: &'static SystemEntry, arguments: &Arguments) -> Result<Vec<Corpus>, Error> {
    if let Some(folder) = &arguments.corpus {
        folder.read_dir().map_err(|error| Error::io("read", folder, &error, "check the path"))?;
    }
    let corpora = arguments.corpus.clone().unwrap_or_else(|| arguments.output_directory.corpora());
    let mut targets = Target::several(system, &["all", &arguments.target].map(String::from))?;
    targets.extend(Target::find(system, swarm::NAME, None).ok().filter(|_| arguments.target != swarm::NAME));
    let mut all = Vec::new();
    for (number, target) in targets.iter().enumerate() {
        let folder = corpora.join(&target.name);
        let found = corpus::read(Some(folder.clone()).filter(|it| it.exists()).as_slice())?;
        for line in &found.skipped {
            tell(&format!("{} left out: {}", styled(DOUBTFUL, "warning:"), format::printable(line)));
        }
        let own =
            |is_named| found.inputs.iter().filter(|it| it.is_named() == is_named).map(|it| it.bytes.clone()).collect();
        // Those of `swarm` are the seeds of `combined`.
        let seeds = seed_corpus::packed(&target.name)?.filter(|_| target.name != swarm::NAME).unwrap_or_default();
        // `--corpus` may name the corpora of another data directory.
        let heads = [corpora.join(".."), system_folder(&arguments.output_directory.path)]
            .map(|it| head_file(&it, &target.name));
        let mut seen = BTreeSet::new();
        for (source, inputs) in [
            (Source::Named, own(true)),
            (Source::Head, heads.iter().find(|it| it.is_file()).map_or(Ok(Vec::new()), |it| read_head(it))?),
            (Source::Corpus, own(false)),
            (Source::Seeds, seeds.inputs.into_values().collect()),
        ] {
            let inputs = inputs.into_iter().filter(|input| seen.insert(input.clone()));
            all.extend(inputs.enumerate().map(|(rank, input)| (source, rank, number, input)));
        }
    }
    all.sort();
    let is_ranked = all.iter().any(|(source, ..)| *source == Source::Head);
    let limit = arguments.inputs.unwrap_or(if is_ranked { RANKED_MAX } else { UNRANKED_MAX });
    if all.len() > limit {
        let [limit, all] = [limit, all.len()].map(|count| grouped(count as u64));
        tell(&format!("{limit} of the {all} seed and corpus inputs are run; --inputs allows more"));
    }
    let mut chosen: Vec<Corpus> = targets.into_iter().map(|target| (target, Vec::new())).collect();
    all.into_iter().take(limit).for_each(|(.., number, input)| chosen[number].1.push(input));
    Ok(chosen)
}
