//! What a power failure leaves on ext4 or XFS: the journal up to some point, and any part of the data that fits it.

use super::{ALL, Journal, Kind, Piece, Position, Update};
use crate::files::{Inode, PAGE, Tree};
use splitbrain_core::node::{SortedSet, Stream};
use std::collections::BTreeMap;

/// The draws of one power failure. They are the same for both file systems, so that their results can be compared.
pub(crate) struct Luck {
    pattern: Pattern,
    /// The calls that at least one of them can lose.
    positions: Vec<Position>,
    /// The index of the file system to prefer.
    preferred: usize,
    draws: Stream,
}

/// What survives. Among many changes, independent draws would hardly ever give the states that show a missing barrier.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pattern {
    Nothing,
    Data,
    Journal,
    AllBut(Position),
    Only(Position),
    Random,
}

impl Pattern {
    fn keeps(self, piece: &Piece) -> bool {
        match self {
            Pattern::Nothing | Pattern::Journal => false,
            Pattern::Data | Pattern::Random => true,
            Pattern::AllBut(position) => piece.position != position,
            Pattern::Only(position) => piece.position == position,
        }
    }
}

impl Luck {
    /// Returns `None` if a power failure changes nothing.
    pub fn draw(journals: &[Journal; 2], choice: Option<u32>, draws: &mut Stream) -> Option<Luck> {
        let positions = Vec::from_iter(journals.iter().flat_map(Journal::positions).collect::<SortedSet<_>>());
        let has_dropped = journals[0].inodes.values().any(|state| !state.dropped_pages.is_empty());
        if positions.is_empty() && !has_dropped {
            return None;
        }

        let mut draws = draws.part(1);
        let choice = choice.unwrap_or(draws.next_word() as u32);
        let one = positions.get(draws.below(positions.len().max(1) as u64) as usize).copied().unwrap_or(0);
        let pattern = match choice % 8 {
            0 => Pattern::Nothing,
            1 => Pattern::Data,
            2 => Pattern::Journal,
            3 => Pattern::AllBut(one),
            4 => Pattern::Only(one),
            5 => Pattern::Only(positions.last().copied().unwrap_or(0)),
            _ => Pattern::Random,
        };
        Some(Luck { pattern, positions, preferred: (choice / 8 % 2) as usize, draws })
    }

    pub fn unsynced(&self) -> usize {
        self.positions.len()
    }

    /// Chooses the file system. A pattern that loses all names gets the one that has more to lose.
    pub fn pick<'j>(&self, journals: &'j [Journal; 2]) -> &'j Journal {
        let (preferred, other) = (&journals[self.preferred], &journals[1 - self.preferred]);
        let names = |one: &Journal| one.entries.iter().filter(|entry| entry.update.file().is_none()).count();

        let loses_more = matches!(self.pattern, Pattern::Nothing | Pattern::Data) && names(other) > names(preferred);
        if loses_more || !preferred.is_dirty() { other } else { preferred }
    }
}

impl Journal {
    fn positions(&self) -> impl Iterator<Item = Position> {
        let pieces = self.inodes.values().flat_map(|state| &state.pieces).map(|piece| piece.position);
        pieces.chain(self.entries.iter().map(|entry| entry.position))
    }

    pub fn remains(mut self, luck: &Luck, sector: usize) -> Tree {
        let end = self.end_of_journal(luck);
        self.commit(end);

        for (file, state) in std::mem::take(&mut self.inodes) {
            let mut draws = luck.draws.part(file.number);
            let pieces = self.without_freed(file, state.pieces);
            let pieces = self.append(file, pieces, end, luck.pattern, &mut draws);
            self.grow_within_page(file, &pieces, end);

            let mut pages: BTreeMap<usize, Vec<Piece>> = BTreeMap::new();
            pieces.into_iter().for_each(|piece| pages.entry(piece.page()).or_default().push(piece));
            for (page, pieces) in pages {
                let mut draws = draws.part(page as u64);
                let is_on_disk = self.durable.content(file).has_page(page);
                let was_allocated = pieces[0].position <= end && pieces[0].size <= self.durable.content(file).size();
                if is_on_disk || was_allocated {
                    let sector = if is_on_disk { sector } else { PAGE };
                    self.overwrite(file, &pieces, luck.pattern, sector, &mut draws);
                    self.grow_within_page(file, &pieces, end);
                }
            }
        }
        self.durable
    }

    /// Returns the position up to which the journal has reached the disk. Another program can commit it at any time.
    fn end_of_journal(&self, luck: &Luck) -> Position {
        let is_entry = |position| {
            let is_of_data = |update: &Update| matches!(update, Update::Growth { .. });
            self.entries.iter().any(|entry| entry.position == position && !is_of_data(&entry.update))
        };
        let needs_journal = |position| {
            let mut all = self.inodes.iter().flat_map(|(file, state)| state.pieces.iter().map(move |one| (*file, one)));
            all.any(|(file, piece)| piece.position == position && !piece.is_overwrite(file, &self.durable))
        };

        let mut draws = luck.draws.part(0);
        match luck.pattern {
            Pattern::Nothing | Pattern::Data => 0,
            Pattern::AllBut(position) if is_entry(position) => position - 1,
            Pattern::Journal | Pattern::AllBut(_) => self.now,
            Pattern::Only(position) if is_entry(position) || needs_journal(position) => position,
            Pattern::Only(_) => 0,
            Pattern::Random if draws.below(3) == 0 => self.now,
            Pattern::Random => {
                let count = draws.below(luck.positions.len() as u64 + 1) as usize;
                luck.positions[..count].last().copied().unwrap_or(0)
            }
        }
    }

    /// Leaves out the writes that follow a lost truncation of their page. They have gone to other blocks.
    fn without_freed(&self, file: Inode, mut pieces: Vec<Piece>) -> Vec<Piece> {
        for entry in self.entries.iter().filter(|entry| entry.update.file() == Some(file)) {
            if let Update::Size { size, .. } = entry.update {
                pieces.retain(|piece| piece.position <= entry.position || piece.page() * PAGE < size);
            }
        }
        pieces
    }

    /// Lets the file grow by a write-back before the `end` of the journal, which writes pages in ascending order.
    /// Returns the other pieces.
    fn append(
        &mut self,
        file: Inode,
        mut pieces: Vec<Piece>,
        end: Position,
        pattern: Pattern,
        draws: &mut Stream,
    ) -> Vec<Piece> {
        let size = self.durable.content(file).size();
        let appends: Vec<&Piece> = pieces.iter().filter(|piece| piece.size > size && piece.position <= end).collect();

        let count = match pattern {
            Pattern::Random if draws.below(2) == 0 => [0, appends.len()][draws.below(2) as usize],
            Pattern::Random => draws.below(appends.len() as u64 + 1) as usize,
            Pattern::AllBut(_) => appends.iter().take_while(|piece| pattern.keeps(piece)).count(),
            _ => appends.iter().rposition(|piece| pattern.keeps(piece)).map_or(0, |index| index + 1),
        };
        let Some(&&Piece { position, offset, .. }) = appends[..count].last() else { return pieces };

        // A page takes its earlier writes along.
        let is_passed = |piece: &Piece| piece.position <= position && piece.page() <= offset / PAGE;
        let is_new = |piece: &&Piece| is_passed(piece) && (piece.is_append || piece.size > size);
        let pages: SortedSet<usize> = pieces.iter().filter(is_new).map(Piece::page).collect();
        for piece in pieces.extract_if(.., |piece| is_passed(piece) && pages.contains(&piece.page())) {
            piece.land_whole(file, &mut self.durable);
        }
        pieces
    }

    /// Once the last page is on the disk, ext4 has recorded the size of each later append to it.
    fn grow_within_page(&mut self, file: Inode, pieces: &[Piece], end: Position) {
        let content = self.durable.content(file);
        let last = content.size() / PAGE;
        if self.kind == Kind::Ext4 && content.has_page(last) {
            let appends =
                pieces.iter().filter(|piece| piece.is_append && piece.page() == last && piece.position <= end);
            appends.for_each(|piece| self.durable.write(file, piece.size, &[]));
        }
    }

    /// Lets each sector of a page keep its content after some of these writes. A disk writes sectors in any order.
    fn overwrite(&mut self, file: Inode, pieces: &[Piece], pattern: Pattern, sector: usize, draws: &mut Stream) {
        let (most, least) = match (pattern, draws.below(4)) {
            (Pattern::Random, 0) => (0, 0),
            (Pattern::Random, 1) => (pieces.len(), pieces.len()),
            (Pattern::Random, draw) => {
                let most = 1 + draws.below(pieces.len() as u64) as usize;
                (most, if draw == 2 { most } else { draws.below(most as u64) as usize })
            }
            _ => {
                let kept = pieces.iter().rposition(|piece| pattern.keeps(piece)).map_or(0, |index| index + 1);
                (kept, kept)
            }
        };

        pieces[..least].iter().for_each(|piece| piece.land(file, ALL, &mut self.durable));

        let start = pieces[0].page() * PAGE;
        for start in (start..start + PAGE).step_by(sector).filter(|_| least < most && draws.below(2) == 0) {
            pieces[least..most].iter().for_each(|piece| piece.land(file, start..start + sector, &mut self.durable));
        }
    }
}
