//! Selects the calls that fit into a picture, and places them. Positions are pixels or the columns of a terminal.

use std::collections::{BTreeMap, BTreeSet};

use sim::history::Described;

use super::words::{outcome, shortened};
use super::{Condition, Picture, Point, Role};
use crate::base::terminal::grouped;

/// The maximum number of calls of a witness that are drawn. The last ones are kept.
const WITNESSES_MAX: usize = 40;
/// If a run has at most this many faults, those before the first drawn call are drawn as well.
const FEW_FAULTS: usize = 6;
/// The maximum number of outages that get room for their label.
const OUTAGES_MAX: usize = 12;

/// The room for a picture.
#[derive(Clone, Copy)]
pub(super) struct Room {
    /// The width of the plot. A plot is wider only if its witness needs that.
    pub width: usize,
    /// A narrower plot is stretched to this width.
    pub filled: usize,
    /// The width of ten characters of a label.
    pub ten_letters: usize,
    /// What a bar needs besides its label.
    pub padding: usize,
    /// The least distance of two events.
    pub step: usize,
    /// The maximum number of characters in the label of a witness. Other labels are shorter.
    pub label: usize,
    /// The maximum numbers of calls, lanes and faults besides those of the witness.
    pub calls: usize,
    pub lanes: usize,
    pub faults: usize,
}

impl Room {
    pub(super) fn letters(&self, text: &str) -> usize {
        // The scripts of East Asia, and emoji, are twice as wide.
        let columns: usize = text.chars().map(|symbol| 1 + usize::from(symbol >= '\u{2E80}')).sum();
        (columns * self.ten_letters).div_ceil(10)
    }
}

/// A call with its position.
pub(super) struct Bar<'a> {
    pub call: &'a Described,
    pub role: Role,
    pub label: String,
    pub from: usize,
    pub to: usize,
    /// The index of its row.
    pub row: usize,
}

/// A fault or a note with its position.
pub(super) struct Stretch<'a> {
    pub words: &'a str,
    pub from: usize,
    pub to: usize,
}

pub(super) struct Layout<'a> {
    pub width: usize,
    pub bars: Vec<Bar<'a>>,
    /// The client of each row. A client with several open calls has several rows.
    pub rows: Vec<u32>,
    pub faults: Vec<Stretch<'a>>,
    pub notes: Vec<Stretch<'a>>,
    /// Where calls begin that are not drawn, and their number.
    pub gaps: Vec<(usize, usize)>,
    places: BTreeMap<Point, usize>,
}

impl<'a> Layout<'a> {
    /// The witness, and as many of the calls nearest to it as fit.
    pub(super) fn new(picture: &'a Picture, room: Room) -> Self {
        let witnesses: Vec<_> = picture.witnesses().rev().take(WITNESSES_MAX).collect();
        let others = neighbours(picture, &witnesses, room);
        let with =
            |count: usize| Layout::of(picture, witnesses.iter().chain(&others[..count]).copied().collect(), room);
        let counts: Vec<usize> = (1..=others.len()).collect();
        let fitting = counts.partition_point(|count| with(*count).width <= room.width);
        let mut layout = with(fitting.max(usize::from(witnesses.is_empty()).min(others.len())));
        layout.stretch_to(layout.width.max(room.filled));
        layout.assign_rows();
        layout
    }

    fn of(picture: &'a Picture, mut calls: Vec<&'a Described>, room: Room) -> Self {
        calls.sort_by_key(|call| call.index);
        let ends = |call: &Described| (picture.point(call.invoked), call.ended.map(|ended| picture.point(ended)));
        let labels: Vec<_> = calls.iter().map(|call| label(call, picture.role(call), room)).collect();
        // Each need is a least distance between two points.
        let mut needs = Vec::new();
        for (call, label) in calls.iter().zip(&labels) {
            let (from, to) = ends(call);
            needs.push((from, to.unwrap_or(from), room.letters(label) + room.padding));
        }
        let notes = picture.witness.as_ref().map_or(&[][..], |witness| &witness.notes);
        let notes = &notes[notes.len().saturating_sub(room.faults)..];
        let moments = notes.iter().map(|(at, _)| Point::at(*at)).chain(picture.violated_at.map(Point::after));
        needs.extend(moments.map(|point| (point, point, 0)));
        let faults = add_surroundings(picture, room, &mut needs);
        let (places, width) = place(&needs, room.step);
        let mut layout = Layout {
            width,
            bars: Vec::new(),
            rows: Vec::new(),
            faults: Vec::new(),
            notes: Vec::new(),
            gaps: Vec::new(),
            places,
        };
        for pair in calls.windows(2).filter(|pair| pair[1].index > pair[0].index + 1) {
            layout.gaps.push((layout.x(ends(pair[1]).0), pair[1].index - pair[0].index - 1));
        }
        for (call, label) in calls.iter().zip(labels) {
            let (from, to) = ends(call);
            let from = layout.x(from);
            let to = to.map_or(0, |to| layout.x(to)).max(from + room.letters(&label) + room.padding);
            layout.bars.push(Bar { call, role: picture.role(call), label, from, to, row: 0 });
        }
        let stretch = |words: &'a str, from, to| Stretch { words, from: layout.x(from), to: layout.x(to) };
        let faults = faults.into_iter().map(|fault| stretch(&fault.words, fault.from, fault.to.unwrap_or(fault.from)));
        let notes = notes.iter().map(|(at, words)| stretch(words, Point::at(*at), Point::at(*at)));
        (layout.faults, layout.notes) = (faults.collect(), notes.collect());
        layout
    }

    /// The position of a point. A point that has no place of its own lies between its neighbours.
    pub(super) fn x(&self, point: Point) -> usize {
        match (self.places.range(..=point).next_back(), self.places.range(point..).next()) {
            (Some((_, before)), Some((_, after))) => usize::midpoint(*before, *after),
            (None, _) => 0,
            (_, None) => self.width,
        }
    }

    /// Points for the labels of the axis, at least `distance` apart.
    pub(super) fn ticks(&self, distance: usize) -> Vec<(Point, usize)> {
        let mut free = 0;
        let fits = |(_, x): &(Point, usize)| {
            let fits = *x >= free;
            free = if fits { x + distance } else { free };
            fits
        };
        self.places.iter().map(|(point, x)| (*point, *x)).filter(fits).collect()
    }

    pub(super) fn bar(&self, index: usize) -> Option<&Bar<'a>> {
        self.bars.iter().find(|bar| bar.call.index == index)
    }

    /// The drawn spans of a node.
    pub(super) fn spans(&self, node: &super::Node) -> Vec<(usize, usize, Condition)> {
        let place = |(number, span): (usize, &super::Span)| {
            let from = if number == 0 { 0 } else { self.x(Point::at(span.from)) };
            let to = if number + 1 == node.spans.len() { self.width } else { self.x(Point::at(span.to)) };
            (from, to, span.state)
        };
        node.spans.iter().enumerate().map(place).filter(|(from, to, _)| from < to).collect()
    }

    /// The drawn part of the calm period.
    pub(super) fn calm(&self, picture: &Picture) -> Option<(usize, usize)> {
        picture.calm.map(|(from, to)| (self.x(Point::at(from)), self.x(Point::at(to)))).filter(|(from, to)| from < to)
    }

    /// Says how much of the history is drawn.
    pub(super) fn extent(&self, picture: &Picture) -> String {
        let (drawn, total) = (self.bars.len(), grouped(picture.total as u64));
        let which = match (picture.witnesses().next(), picture.violated_at) {
            (Some(_), _) => "the witness and those nearest to it",
            (None, Some(_)) => "those nearest to the violation",
            (None, None) => "the last ones",
        };
        let calls = if drawn == picture.total {
            "All operations are drawn.".to_string()
        } else {
            format!("{drawn} of {total} operations are drawn: {which}.")
        };
        match picture.faults.len() {
            all if all > self.faults.len() => format!("{calls} {} of {all} faults are drawn.", self.faults.len()),
            _ => calls,
        }
    }

    fn stretch_to(&mut self, width: usize) {
        let before = self.width.max(1);
        let bars = self.bars.iter_mut().flat_map(|bar| [&mut bar.from, &mut bar.to]);
        let others = self.faults.iter_mut().chain(&mut self.notes).flat_map(|it| [&mut it.from, &mut it.to]);
        let gaps = self.gaps.iter_mut().map(|(x, _)| x);
        for x in bars.chain(others).chain(gaps).chain(self.places.values_mut()) {
            *x = *x * width / before;
        }
        self.width = width;
    }

    fn assign_rows(&mut self) {
        for client in self.bars.iter().map(|bar| bar.call.client).collect::<BTreeSet<_>>() {
            let (first, mut ends) = (self.rows.len(), Vec::new());
            for bar in self.bars.iter_mut().filter(|bar| bar.call.client == client) {
                let row = ends.iter().position(|end| *end < bar.from).unwrap_or(ends.len());
                ends.resize(ends.len().max(row + 1), 0);
                (ends[row], bar.row) = (bar.to, first + row);
            }
            self.rows.resize(first + ends.len(), client);
        }
    }
}

fn label(call: &Described, role: Role, room: Room) -> String {
    match role {
        Role::Other => shortened(&call.words, room.label * 3 / 4) + outcome(call),
        _ if room.label == 0 => format!("#{}", call.index),
        _ => format!("#{} {}{}", call.index, shortened(&call.words, room.label), outcome(call)),
    }
}

/// The calls beside the witness, the most relevant first: those on its keys that may have had an effect, and the nearest.
fn neighbours<'a>(picture: &'a Picture, witnesses: &[&'a Described], room: Room) -> Vec<&'a Described> {
    let before_the_end = |call: &&Described| picture.violated_at.is_none_or(|at| call.invoked.at <= at);
    let last = picture.calls.iter().rfind(before_the_end).map_or(0, |call| call.index);
    let culprit = witnesses.first().map_or(last, |call| call.index);
    let mut others: Vec<_> = picture.calls.iter().filter(|call| picture.role(call) == Role::Other).collect();
    others.sort_by_cached_key(|call| {
        let is_unrelated = call.outcome == "fail" || witnesses.iter().all(|witness| witness.key != call.key);
        let nearest = witnesses.iter().map(|witness| witness.index).chain([culprit]);
        let distance = nearest.map(|index| index.abs_diff(call.index)).min().unwrap_or_default();
        // What began after the last call of the witness explains little.
        distance.saturating_mul(if is_unrelated { 8 } else { 1 } * if call.index > culprit { 3 } else { 1 })
    });
    let mut lanes: BTreeSet<u32> = witnesses.iter().map(|call| call.client).collect();
    others.retain(|call| lanes.contains(&call.client) || lanes.len() < room.lanes && lanes.insert(call.client));
    others.truncate(room.calls);
    others
}

type Need = (Point, Point, usize);

/// Adds what the faults, the outages and the calm period among the calls need. Returns the faults to draw.
fn add_surroundings<'a>(picture: &'a Picture, room: Room, needs: &mut Vec<Need>) -> Vec<&'a super::Fault> {
    let last = needs.iter().map(|need| need.1).max().unwrap_or(Point::at(u64::MAX));
    let mut first = needs.iter().map(|need| need.0).min().unwrap_or(Point::at(0));
    let mut faults: Vec<_> = picture.faults.iter().filter(|fault| fault.from <= last).collect();
    if !picture.nodes.is_empty() && faults.len() <= FEW_FAULTS {
        first = faults.iter().map(|fault| fault.from).fold(first, Point::min);
    }
    faults.retain(|fault| fault.to.unwrap_or(fault.from) >= first);
    faults.drain(..faults.len().saturating_sub(room.faults));
    let mut stretches: Vec<_> = faults.iter().map(|it| (it.from, it.to.unwrap_or(it.from), 0)).collect();
    let outages = picture.nodes.iter().flat_map(|node| &node.spans).filter(|span| span.state != Condition::Up);
    let labelled = |from, to, words| (Point::at(from), Point::at(to), room.letters(words) + room.padding);
    let mut outages: Vec<_> = outages.map(|span| labelled(span.from, span.to, span.state.words())).collect();
    outages.retain(|(from, to, _)| *from <= last && *to >= first);
    outages.sort_unstable();
    stretches.extend(outages.into_iter().rev().take(OUTAGES_MAX.min(room.faults)));
    stretches.extend(picture.calm.map(|(from, to)| labelled(from, to, "quiescence")));
    // The part of a stretch outside of the calls is cut off.
    for (from, to, width) in stretches {
        let inside = [from, to].map(|point| (first..=last).contains(&point).then_some(point));
        match inside {
            [Some(from), Some(to)] => needs.push((from, to, width)),
            [Some(point), None] | [None, Some(point)] => needs.push((point, point, 0)),
            [None, None] => {}
        }
    }
    faults
}

/// The leftmost position of each point that meets all needs, and the width of the whole.
fn place(needs: &[Need], step: usize) -> (BTreeMap<Point, usize>, usize) {
    let mut ending: BTreeMap<Point, Vec<&Need>> = BTreeMap::new();
    for need in needs {
        ending.entry(need.0).or_default();
        ending.entry(need.1).or_default().push(need);
    }
    let (mut places, mut x, mut width) = (BTreeMap::new(), 0, 0);
    for (point, needs) in ending {
        let least = |(from, _, width): &&Need| places.get(from).map(|from| from + width);
        x = needs.iter().filter_map(least).fold(x + step, usize::max);
        places.insert(point, x);
        // A call without an end needs its room to the right.
        let open = needs.iter().filter(|(from, to, _)| from == to).map(|(.., width)| x + width);
        width = open.fold(width.max(x), usize::max);
    }
    (places, width + step)
}
