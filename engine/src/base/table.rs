//! Tables for people. A table fits the terminal: columns that matter less are left out where there is no room for them, and
//! no word is broken.

use std::fmt;

use comfy_table::{CellAlignment, ColumnConstraint, ContentArrangement, LineStyle, TableStyle, Width};
use console::measure_text_width;

use crate::base::terminal;

/// Lines above, below and under the header, and none between the rows.
const STYLE: TableStyle = {
    let line = LineStyle::none().fill('─').junction('─');
    TableStyle::new().top_border(line).header_separator(line).bottom_border(line)
};

/// The space before and after each cell.
const PADDING: usize = 2;
/// A cell of at most this width stays on one line.
const SHORT: usize = 24;

/// The width of a table in a pipe, unless its columns need more. It loses none there.
const IN_A_PIPE: usize = 120;

/// A table.
pub struct Table {
    headers: Vec<String>,
    rows: Vec<Vec<String>>,
    spare: &'static [&'static str],
}

impl Table {
    /// A table with these columns.
    pub fn new<T: ToString>(headers: impl IntoIterator<Item = T>) -> Self {
        Table { headers: headers.into_iter().map(|header| header.to_string()).collect(), rows: Vec::new(), spare: &[] }
    }

    /// Names the columns that are left out where there is no room, the least important one first.
    #[must_use]
    pub fn spare(self, spare: &'static [&'static str]) -> Self {
        Table { spare, ..self }
    }

    /// Adds a row with a cell for each column.
    pub fn add_row<T: ToString>(&mut self, cells: impl IntoIterator<Item = T>) {
        self.rows.push(cells.into_iter().map(|cell| cell.to_string()).collect());
    }

    fn cells(&self, column: usize) -> impl Iterator<Item = &str> {
        self.rows.iter().filter_map(move |row| row.get(column)).map(String::as_str)
    }

    /// The width below which a column would break a word, or a short cell.
    fn least(&self, column: usize) -> usize {
        let longest_word = |cell: &str| cell.split(' ').map(measure_text_width).max().unwrap_or(0);
        let least = |cell: &str| Some(measure_text_width(cell)).filter(|width| *width <= SHORT);
        let cells = self.cells(column).map(|cell| least(cell).unwrap_or_else(|| longest_word(cell)));
        cells.chain([measure_text_width(&self.headers[column])]).max().unwrap_or(0) + PADDING
    }

    /// Whether a column has numbers, with or without a unit.
    fn is_numeric(&self, column: usize) -> bool {
        let mut cells = self.cells(column).filter(|cell| !matches!(*cell, "" | "-")).peekable();
        cells.peek().is_some() && cells.all(|cell| cell.starts_with(|first: char| first.is_ascii_digit()))
    }

    /// The table in the width of a terminal, if there is one.
    fn fitted(&self, width: Option<usize>) -> comfy_table::Table {
        let mut kept: Vec<usize> = (0..self.headers.len()).collect();
        // A column of space between two columns.
        let least = |kept: &[usize]| kept.iter().map(|column| self.least(*column) + 1).sum::<usize>() - 1;
        for name in self.spare {
            if width.is_none_or(|width| least(&kept) <= width) {
                break;
            }
            kept.retain(|column| self.headers[*column] != *name);
        }
        let mut table = comfy_table::Table::new();
        table.load_style(STYLE).set_header(kept.iter().map(|column| &self.headers[*column]));
        for row in &self.rows {
            table.add_row(kept.iter().map(|column| row.get(*column).map_or("", String::as_str)));
        }
        let width = width.unwrap_or(IN_A_PIPE).max(least(&kept));
        table.set_content_arrangement(ContentArrangement::Dynamic).set_width(width as u16);
        for (column, place) in kept.iter().zip(0..) {
            let Some(to) = table.column_mut(place) else { continue };
            to.set_constraint(ColumnConstraint::LowerBoundary(Width::Fixed(self.least(*column) as u16)));
            if self.is_numeric(*column) {
                to.set_cell_alignment(CellAlignment::Right);
            }
        }
        table
    }
}

/// A width, as in `{table:120}`, takes the place of the terminal's.
impl fmt::Display for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.fitted(f.width().or_else(|| terminal::columns().map(usize::from))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_fits_by_fewer_columns_and_breaks_no_word() {
        let mut table = Table::new(["scenario", "runs", "what it is about", "extra"]).spare(&["extra", "runs"]);
        table.add_row(["byzantine_view_change_merge", "1,000", "a forged log in a new view, and what follows", "7 ms"]);
        let text = |width| table.fitted(width).to_string();
        let lines = |width| text(width).lines().map(|line| line.trim_end().to_string()).collect::<Vec<_>>();
        assert_eq!(
            lines(None)[3],
            " byzantine_view_change_merge   1,000   a forged log in a new view, and what follows    7 ms"
        );
        for (width, columns) in [(80, "extra"), (58, "runs"), (50, "what"), (20, "what")] {
            let lines = lines(Some(width));
            assert!(lines[1].contains(columns), "{width}: {lines:?}");
            assert!(lines[3].starts_with(" byzantine_view_change_merge "), "{width}: {lines:?}");
            assert!(width == 20 || lines.iter().all(|line| line.chars().count() <= width), "{width}: {lines:?}");
        }
        assert!(!text(Some(58)).contains("extra") && !text(Some(50)).contains("runs"));
    }
}
