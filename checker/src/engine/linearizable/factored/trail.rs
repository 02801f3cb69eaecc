//! Where each configuration came from, so that an order can be found backwards.

/// For each return: its columns, and for each row that it left, the row before and the items in between.
#[derive(Default)]
pub(super) struct Trail {
    /// The width, the columns, and then each row: its values, the earlier values, the number of items, the items from last to first.
    numbers: Vec<u32>,
    begins: Vec<usize>,
}

impl Trail {
    pub(super) fn begin_return(&mut self, columns: &[u32]) {
        self.begins.push(self.numbers.len());
        self.numbers.push(columns.len() as u32);
        self.numbers.extend_from_slice(columns);
    }

    pub(super) fn add_row(&mut self, after: &[u32], before: &[u32], items_backwards: &[u32]) {
        self.numbers.extend_from_slice(after);
        self.numbers.extend_from_slice(before);
        self.numbers.push(items_backwards.len() as u32);
        self.numbers.extend_from_slice(items_backwards);
    }

    /// The items that lead to a configuration, in their order.
    pub(super) fn order(&self, mut configuration: Vec<u32>) -> Vec<u32> {
        let mut order = Vec::new();
        for &begin in self.begins.iter().rev() {
            let width = self.numbers[begin] as usize;
            let (columns, mut rest) = self.numbers[begin + 1..].split_at(width);

            // The configuration is in the product, so one of this return's rows is its own.
            loop {
                let (row, later) = rest.split_at(2 * width + 1 + rest[2 * width] as usize);
                if columns.iter().zip(row).all(|(&column, &value)| configuration[column as usize] == value) {
                    columns
                        .iter()
                        .zip(&row[width..])
                        .for_each(|(&column, &value)| configuration[column as usize] = value);
                    order.extend_from_slice(&row[2 * width + 1..]);
                    break;
                }
                rest = later;
            }
        }
        order.reverse();
        order
    }

    pub(super) fn bytes(&self) -> usize {
        4 * self.numbers.capacity() + 8 * self.begins.capacity()
    }
}
