//! A set of configurations as a product of factors. A column that has one value in all of them is in no factor.

use super::rows::Rows;
use tribunal_base::sort::Sort;

/// A larger set is split into its constant columns and the rest, and no further.
const SPLIT_ROWS: usize = 4_096;

/// Some columns, and the distinct rows of values that they may have together.
#[derive(Default)]
struct Factor {
    columns: Vec<u32>,
    rows: Vec<u32>,
}

pub(super) struct Product {
    /// One configuration of the set. A column in a factor has the value of the factor's first row.
    sample: Vec<u32>,
    factor_of: Vec<Option<u32>>,
    factors: Vec<Factor>,
    unused: Vec<u32>,
    projected: Rows,
}

impl Product {
    /// The set of one configuration.
    pub(super) fn new(sample: Vec<u32>) -> Self {
        let factor_of = vec![None; sample.len()];
        Self { sample, factor_of, factors: Vec::new(), unused: Vec::new(), projected: Rows::default() }
    }

    pub(super) fn sample(&self) -> &[u32] {
        &self.sample
    }

    pub(super) fn is_always(&self, column: u32, value: u32) -> bool {
        self.factor_of[column as usize].is_none() && self.sample[column as usize] == value
    }

    /// The columns that a column is not independent of, including itself. Empty for a constant.
    pub(super) fn partners(&self, column: u32) -> &[u32] {
        self.factor_of[column as usize].map_or(&[], |factor| &self.factors[factor as usize].columns)
    }

    /// The factors of some columns, which must include all their partners.
    fn factors_of(&self, columns: &[u32]) -> impl Iterator<Item = (u32, &Factor)> {
        columns.iter().filter_map(|&column| {
            let number = self.factor_of[column as usize]?;
            let factor = &self.factors[number as usize];
            (factor.columns[0] == column).then_some((number, factor))
        })
    }

    /// The number of rows that these columns have together.
    pub(super) fn count(&self, columns: &[u32]) -> usize {
        self.factors_of(columns)
            .fold(1, |count, (_, factor)| count.saturating_mul(factor.rows.len() / factor.columns.len()))
    }

    /// Writes the row of this number. `place` has the index of each column in `columns`.
    pub(super) fn row(&self, columns: &[u32], place: &[u32], mut number: usize, row: &mut Vec<u32>) {
        row.clear();
        row.extend(columns.iter().map(|&column| self.sample[column as usize]));

        for (_, factor) in self.factors_of(columns) {
            let width = factor.columns.len();
            let height = factor.rows.len() / width;
            for (&column, &value) in factor.columns.iter().zip(&factor.rows[number % height * width..]) {
                row[place[column as usize] as usize] = value;
            }
            number /= height;
        }
    }

    /// Gives these columns, which must include all their partners, other rows. Returns the work that it took.
    pub(super) fn replace(&mut self, columns: &[u32], rows: &Rows) -> usize {
        let first = rows.get(0);
        for (&column, &value) in columns.iter().zip(first) {
            self.sample[column as usize] = value;
            if let Some(factor) = self.factor_of[column as usize].take()
                && self.factors[factor as usize].columns[0] == column
            {
                self.unused.push(factor);
            }
        }
        if rows.len() == 1 {
            return 0;
        }

        let varying: Vec<usize> =
            (0..columns.len()).filter(|&at| rows.iter().any(|row| row[at] != first[at])).collect();
        let mut work = 0;
        let mut groups = vec![varying];
        if (4..=SPLIT_ROWS).contains(&rows.len()) {
            let split = dependent_groups(&groups[0], rows, &mut work);
            // Columns may be independent in pairs, and not as a whole.
            if split.len() > 1
                && split.iter().try_fold(1_usize, |all, group| all.checked_mul(self.project(group, rows)))
                    == Some(rows.len())
            {
                groups = split;
            }
        }

        for group in &groups {
            self.add_factor(columns, group, rows);
        }
        work
    }

    /// Puts the distinct rows of some columns into `projected`, and returns their number.
    fn project(&mut self, group: &[usize], rows: &Rows) -> usize {
        self.projected.clear();
        let mut part = Vec::with_capacity(group.len());
        for row in rows.iter() {
            part.clear();
            part.extend(group.iter().map(|&at| row[at]));
            self.projected.insert(&part);
        }
        self.projected.len()
    }

    fn add_factor(&mut self, columns: &[u32], group: &[usize], rows: &Rows) {
        self.project(group, rows);
        let number = self.unused.pop().unwrap_or_else(|| {
            self.factors.push(Factor::default());
            self.factors.len() as u32 - 1
        });

        let factor = &mut self.factors[number as usize];
        factor.columns.clear();
        factor.columns.extend(group.iter().map(|&at| columns[at]));
        factor.rows.clear();
        factor.rows.extend(self.projected.iter().flatten());
        factor.columns.iter().for_each(|&column| self.factor_of[column as usize] = Some(number));
    }
}

/// Groups of columns such that any two of different groups have all combinations of their values.
fn dependent_groups(varying: &[usize], rows: &Rows, work: &mut usize) -> Vec<Vec<usize>> {
    let mut pairs = Vec::with_capacity(rows.len());
    let mut distinct = |a: usize, b: usize| {
        *work += rows.len() / 8;
        pairs.clear();
        pairs.extend(rows.iter().map(|row| (row[a], row[b])));
        pairs.sort_by_rank();
        pairs.dedup();
        pairs.len()
    };
    let mut values = vec![0; rows.get(0).len()];
    varying.iter().for_each(|&at| values[at] = distinct(at, at));

    let mut groups: Vec<Vec<usize>> = Vec::new();
    for &at in varying {
        let mut joined = vec![at];
        groups.retain(|group| {
            let depends = group.iter().any(|&other| distinct(at, other) < values[at] * values[other]);
            joined.extend(group.iter().filter(|_| depends));
            !depends
        });
        groups.push(joined);
    }
    groups
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeSet;

    const COLUMNS: [u32; 4] = [0, 1, 2, 3];

    fn product(set: &BTreeSet<[u32; 4]>) -> Product {
        let mut rows = Rows::default();
        set.iter().for_each(|row| _ = rows.insert(row));
        let mut product = Product::new(vec![0; 4]);
        product.replace(&COLUMNS, &rows);
        product
    }

    #[test]
    fn independent_columns_get_factors_of_their_own() {
        let product = product(&[[0, 0, 5, 7], [1, 1, 5, 7], [0, 0, 6, 7], [1, 1, 6, 7]].into());
        assert_eq!(COLUMNS.map(|column| product.partners(column).len()), [2, 2, 1, 0]);
    }

    proptest! {
        #[test]
        fn splitting_keeps_the_set(set in prop::collection::btree_set([0..2_u32, 0..2, 0..2, 0..2], 1..14)) {
            let product = product(&set);
            let row = |number| {
                let mut row = Vec::new();
                product.row(&COLUMNS, &COLUMNS, number, &mut row);
                <[u32; 4]>::try_from(row).unwrap()
            };
            prop_assert_eq!(product.count(&COLUMNS), set.len());
            prop_assert_eq!((0..set.len()).map(row).collect::<BTreeSet<_>>(), set);
        }
    }
}
