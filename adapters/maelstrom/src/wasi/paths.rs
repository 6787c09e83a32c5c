//! Calls on names: opening, creating, removing and renaming.

use super::abi::{BADF, Buffer, Call, EXIST, INVAL, ISDIR, MFILE, Memory, NOENT, NOTDIR, NOTEMPTY, PERM};
use super::descriptors::{Descriptor, MAY_WRITE, PREOPENED, Target};
use super::system::System;
use splitbrain_programs::files::{Change, Inode, Name, ROOT};

const CREATE: u64 = 1;
const DIRECTORY: u64 = 2;
const EXCLUSIVE: u64 = 4;
const TRUNCATE: u64 = 8;

const DESCRIPTORS_MAX: u64 = 1024;

/// Where a path leads.
pub struct Place {
    path: String,
    /// The last part of the path, unless that is `.` or `..`.
    name: Option<Name>,
    inode: Option<Inode>,
}

impl Place {
    pub fn existing(&self) -> Call<Inode> {
        self.inode.ok_or(NOENT)
    }
}

impl System {
    /// Follows a path from an open directory. No path leads out of the node's own files.
    pub fn place(&self, directory: u64, path: Buffer, memory: &mut Memory) -> Call<Place> {
        let path = memory.text(path)?;
        let start = self.descriptors.get(&directory).ok_or(BADF)?.inode().ok_or(NOTDIR)?;
        let (mut name, mut inode) = (None, Some(start));
        for part in path.split('/').filter(|part| !part.is_empty()) {
            let directory = Some(inode.ok_or(NOENT)?).filter(|inode| inode.is_directory).ok_or(NOTDIR)?;
            name = (part != "." && part != "..").then(|| (directory, part.to_owned()));
            inode = match &name {
                Some(name) => self.tree.find(name),
                None if part == "." => Some(directory),
                None => self.tree.parents(directory).next().or(Some(ROOT)),
            };
        }
        if path.is_empty() {
            return Err(NOENT);
        }
        if path.ends_with('/') && inode.is_some_and(|inode| !inode.is_directory) {
            return Err(NOTDIR);
        }
        Ok(Place { path, name, inode })
    }

    pub fn open(&mut self, place: Place, how: u64, rights: u64, flags: u64) -> Call<u64> {
        self.free_descriptor()?;
        let creates = how & CREATE != 0 && (place.inode.is_none() || how & EXCLUSIVE != 0);
        let inode = if creates { self.create(&place, false)? } else { place.existing()? };
        if how & DIRECTORY != 0 && !inode.is_directory {
            return Err(NOTDIR);
        }
        if inode.is_directory && how & DIRECTORY == 0 && (rights & MAY_WRITE != 0 || how & TRUNCATE != 0) {
            return Err(ISDIR);
        }
        if how & TRUNCATE != 0 && self.tree.content(inode).size() > 0 {
            self.change(&place.path, Change::Resize { file: inode, size: 0 });
        }
        self.add(Descriptor::new(Target::Inode(inode), place.path, flags, rights))
    }

    fn free_descriptor(&self) -> Call<u64> {
        (PREOPENED + 1..DESCRIPTORS_MAX).find(|number| !self.descriptors.contains_key(number)).ok_or(MFILE)
    }

    pub fn add(&mut self, descriptor: Descriptor) -> Call<u64> {
        let number = self.free_descriptor()?;
        self.descriptors.insert(number, descriptor);
        Ok(number)
    }

    pub fn create(&mut self, place: &Place, is_directory: bool) -> Call<Inode> {
        let inode = self.tree.new_inode(is_directory);
        self.add_name(place, inode).map(|()| inode)
    }

    pub fn link(&mut self, old: &Place, new: Place) -> Call {
        self.add_name(&new, Some(old.existing()?).filter(|inode| !inode.is_directory).ok_or(PERM)?)
    }

    fn add_name(&mut self, place: &Place, inode: Inode) -> Call {
        if place.inode.is_some() {
            return Err(EXIST);
        }
        self.need_space()?;
        self.change(&place.path, Change::Link { inode, from: None, to: place.name.clone() });
        Ok(())
    }

    fn check_removable(&self, inode: Inode, as_directory: bool) -> Call {
        match (inode.is_directory, as_directory) {
            (true, false) => Err(ISDIR),
            (false, true) => Err(NOTDIR),
            _ if self.tree.entries(inode).next().is_some() => Err(NOTEMPTY),
            _ => Ok(()),
        }
    }

    pub fn remove(&mut self, place: Place, as_directory: bool) -> Call {
        let inode = place.existing()?;
        self.check_removable(inode, as_directory)?;
        self.change(&place.path, Change::Link { inode, from: Some(place.name.ok_or(INVAL)?), to: None });
        Ok(())
    }

    pub fn rename(&mut self, old: Place, new: Place) -> Call {
        let (inode, from, to) = (old.existing()?, old.name.ok_or(INVAL)?, new.name.ok_or(INVAL)?);
        match new.inode {
            Some(replaced) if replaced == inode => return Ok(()),
            Some(replaced) => self.check_removable(replaced, inode.is_directory)?,
            None => {}
        }
        let mut ancestors = std::iter::successors(Some(to.0), |directory| self.tree.parents(*directory).next());
        if ancestors.any(|ancestor| ancestor == inode) {
            return Err(INVAL);
        }
        for open in self.descriptors.values_mut().filter(|open| open.inode() == Some(inode)) {
            open.path.clone_from(&new.path);
        }
        self.change(&new.path, Change::Link { inode, from: Some(from), to: Some(to) });
        Ok(())
    }
}
