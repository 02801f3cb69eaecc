//! Rows of numbers and lists whose changes can be undone. A row takes memory only where it has been written, because most clients of a
//! fault test are short-lived and see little.

/// The numbers of a row are allocated in pages of this size.
const PAGE: usize = 1 << 8;

/// No ledger has more pages than this in all its rows.
const MOST_PAGES: usize = 1 << 26;

/// A state to which the ledger can return.
#[derive(Clone, Copy, Default)]
pub(super) struct Mark {
    changes: usize,
    links: usize,
}

/// An entry of a list. Lists are numbers in rows, and 0 is the empty one.
#[derive(Clone, Copy)]
pub(super) struct Link {
    pub(super) write: u32,
    /// The read that has added it.
    pub(super) read: u32,
    pub(super) rest: u32,
}

pub(super) struct Ledger {
    pages_per_row: usize,
    /// The number of each page. Page 0 stands for all that have not been written.
    pages: Vec<u32>,
    numbers: Vec<u32>,
    /// The index of each number that has changed, with its old value.
    changes: Vec<(usize, u32)>,
    links: Vec<Link>,
}

impl Ledger {
    /// Rows of zeros, unless they are too many.
    pub(super) fn new(rows: usize, length: usize) -> Option<Self> {
        let pages_per_row = length.div_ceil(PAGE);
        let pages = rows.checked_mul(pages_per_row).filter(|&pages| pages <= MOST_PAGES)?;
        let end = Link { write: 0, read: 0, rest: 0 };
        Some(Self {
            pages_per_row,
            pages: vec![0; pages],
            numbers: vec![0; PAGE],
            changes: Vec::new(),
            links: vec![end],
        })
    }

    #[inline]
    pub(super) fn get(&self, row: u32, column: usize) -> u32 {
        let page = self.pages[row as usize * self.pages_per_row + column / PAGE];
        self.numbers[page as usize * PAGE + column % PAGE]
    }

    #[inline]
    pub(super) fn set(&mut self, row: u32, column: usize, value: u32) {
        let page = &mut self.pages[row as usize * self.pages_per_row + column / PAGE];
        if *page == 0 {
            *page = (self.numbers.len() / PAGE) as u32;
            self.numbers.resize(self.numbers.len() + PAGE, 0);
        }
        let index = *page as usize * PAGE + column % PAGE;
        self.changes.push((index, std::mem::replace(&mut self.numbers[index], value)));
    }

    /// The first entry of a list, unless it is empty.
    #[inline]
    pub(super) fn head(&self, list: u32) -> Option<Link> {
        if list == 0 { None } else { Some(self.links[list as usize]) }
    }

    /// The writes of a list.
    pub(super) fn writes(&self, list: u32) -> impl Iterator<Item = u32> {
        std::iter::successors(self.head(list), |link| self.head(link.rest)).map(|link| link.write)
    }

    pub(super) fn prepend(&mut self, row: u32, column: usize, write: u32, read: u32) {
        self.links.push(Link { write, read, rest: self.get(row, column) });
        self.set(row, column, self.links.len() as u32 - 1);
    }

    pub(super) fn mark(&self) -> Mark {
        Mark { changes: self.changes.len(), links: self.links.len() }
    }

    pub(super) fn changes_since(&self, mark: Mark) -> usize {
        self.changes.len() - mark.changes
    }

    pub(super) fn undo(&mut self, mark: Mark) {
        for (index, value) in self.changes.drain(mark.changes..).rev() {
            self.numbers[index] = value;
        }
        self.links.truncate(mark.links);
    }

    pub(super) fn bytes(&self) -> usize {
        size_of_val(&self.pages[..])
            + size_of_val(&self.numbers[..])
            + size_of_val(&self.changes[..])
            + size_of_val(&self.links[..])
    }
}
