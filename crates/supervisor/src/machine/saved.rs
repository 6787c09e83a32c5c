//! What a machine knows about its files, in a snapshot.

use super::{Devices, Identity, Machine, WORKING_DIRECTORY};
use crate::journal::{Journal, SavedJournal};
use crate::times::FileTimes;
use std::io;

pub struct SavedMachine {
    devices: Devices,
    journal: Option<SavedJournal>,
    times: FileTimes,
    boot_id: Option<String>,
}

impl Machine {
    pub(crate) fn save(&self) -> SavedMachine {
        SavedMachine {
            devices: self.devices,
            journal: self.journal().as_ref().map(Journal::save),
            times: self.times().clone(),
            boot_id: self.boot_id.get().cloned(),
        }
    }

    /// Takes over that knowledge, once this machine has the same files.
    pub(crate) fn load(&self, saved: &SavedMachine) -> io::Result<()> {
        *self.journal() = saved.journal.as_ref().map(|it| it.open(&self.path(WORKING_DIRECTORY))).transpose()?;
        *self.times() = saved.times.moved(|file| self.moved(file, saved));
        saved.boot_id.iter().for_each(|id| _ = self.boot_id.set(id.clone()));
        Ok(())
    }

    /// Returns the identity that a file of the saved machine has on this one.
    pub(crate) fn moved(&self, file: Identity, saved: &SavedMachine) -> Identity {
        let all = |Devices { private, proc, data, .. }| [private, proc, data];
        let index = all(saved.devices).iter().position(|device| *device == file.device);
        Identity { device: index.map_or(file.device, |index| all(self.devices)[index]), ..file }
    }
}
