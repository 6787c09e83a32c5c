//! The fault `damage`: changes a file on the disk, and in the page cache of a running machine.

use super::Server;
use crate::family::Fact;
use splitbrain_core::node::order::Harm;
use splitbrain_core::node::{Context, Purpose, Stream};
use splitbrain_core::programs::external::LogKind;
use splitbrain_core::programs::places::matches_pattern;
use splitbrain_core::spec::story::some_of;
use splitbrain_host::disk::{self, Record};
use splitbrain_kernel::files::{Change, Content, Inode, Name, ROOT, Tree};

const S_IFMT: u32 = 0o170_000;
const S_IFREG: u32 = 0o100_000;

struct File {
    path: String,
    name: Name,
    inode: Inode,
}

impl Server {
    pub(super) fn damage(&mut self, pattern: &str, how: Harm, draw: u32, cx: &mut Context<Self>) -> Result<(), String> {
        disk::note_dirty_pages(self.dirty_pages(cx), cx);

        let (tree, mut draws) = (&cx.stable().files.cached, Stream::new(draw.into(), Purpose::Fault, 0));
        let all = regular_files(tree, ROOT, "");
        let has_room = |file: &&File| how == Harm::Delete || tree.content(file.inode).size() > 0;
        let matching: Vec<&File> =
            all.iter().filter(|file| matches_pattern(pattern, &file.path)).filter(has_room).collect();
        if matching.is_empty() {
            return Err(format!("no file with data matches; found {}", some_of(all.iter().map(|file| &file.path))));
        }

        let File { path, name, inode } = matching[draws.below(matching.len() as u64) as usize];
        let (file, content) = (*inode, tree.content(*inode));
        let offset = place_in(content, &mut draws);
        let (change, how) = match how {
            Harm::Flip => {
                let bytes = vec![content.read(offset, 1)[0] ^ 1 << draws.below(8)];
                (Change::Write { file, offset, bytes }, format!("a bit flips at offset {offset} of {path}"))
            }
            Harm::Truncate => (
                Change::Resize { file, size: offset },
                format!("{path} shrinks from {} to {offset} bytes", content.size()),
            ),
            Harm::Delete => {
                (Change::Link { inode: file, from: Some(name.clone()), to: None }, format!("{path} disappears"))
            }
            _ => unreachable!("`{}` needs a change of the file", how.word()),
        };

        self.machine.iter().try_for_each(|machine| machine.damage(path, &change)).map_err(|error| error.to_string())?;
        self.shared.borrow_mut().damaged.insert(cx.id());
        if let Some(service) = &mut self.service {
            // The commands that run now may have the file open.
            service.guests.iter_mut().for_each(|guest| guest.disk_has_failed = true);
            service.program.supervisor.add_damaged([path.clone()]);
        }
        cx.log_as(LogKind::Damage, || how.clone());
        cx.fact(Fact::Damaged { how });
        cx.write_lazy(Record::Damage { path: path.clone(), change });
        Ok(())
    }
}

fn regular_files(tree: &Tree, folder: Inode, prefix: &str) -> Vec<File> {
    let mut files = Vec::new();
    for (name, inode) in tree.entries(folder) {
        if inode.is_directory {
            files.extend(regular_files(tree, inode, &format!("{prefix}{name}/")));
        } else if tree.attributes(inode).is_none_or(|attributes| attributes.mode & S_IFMT == S_IFREG) {
            files.push(File { path: format!("{prefix}{name}"), name: (folder, name.to_owned()), inode });
        }
    }
    files
}

/// Draws an offset. Many logs are mostly zeros that wait for data, so it avoids those at the end of each page.
fn place_in(content: &Content, draws: &mut Stream) -> usize {
    let used = |(start, bytes): (usize, &[u8])| Some(start..start + bytes.iter().rposition(|byte| *byte != 0)? + 1);
    let ranges: Vec<_> = content.pages().filter_map(used).collect();
    let total: usize = ranges.iter().map(ExactSizeIterator::len).sum();
    ranges.into_iter().flatten().nth(draws.below(total.max(1) as u64) as usize).unwrap_or(0)
}
