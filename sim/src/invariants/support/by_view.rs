//! A value for each view, sorted by view. Views increase, so the last entry is nearly always the one that is needed.

#[derive(Clone, Debug)]
pub(in crate::invariants) struct ByView<T>(Vec<(u64, T)>);

impl<T> Default for ByView<T> {
    fn default() -> Self {
        ByView(Vec::new())
    }
}

impl<T: Default> ByView<T> {
    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn place(&self, view: u64) -> Result<usize, usize> {
        match self.0.last() {
            Some(last) if last.0 == view => Ok(self.0.len() - 1),
            Some(last) if last.0 > view => self.0.binary_search_by_key(&view, |known| known.0),
            _ => Err(self.0.len()),
        }
    }

    /// What is known of the view.
    pub(crate) fn get(&self, view: u64) -> Option<&T> {
        self.place(view).ok().map(|place| &self.0[place].1)
    }

    /// What is known of the view, to change it.
    pub(crate) fn at(&mut self, view: u64) -> &mut T {
        let place = self.place(view).unwrap_or_else(|place| {
            self.0.insert(place, (view, T::default()));
            place
        });
        &mut self.0[place].1
    }

    /// What is known of the view and of those before it, the latest first.
    pub(crate) fn up_to(&self, view: u64) -> impl Iterator<Item = &T> {
        let end = self.place(view).map_or_else(|place| place, |place| place + 1);
        self.0[..end].iter().rev().map(|known| &known.1)
    }
}
