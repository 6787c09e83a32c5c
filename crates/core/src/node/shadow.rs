//! The image of a disk against which `check_durable` checks a message.

/// The durable image of a disk on which syncs take no time.
///
/// Between steps, this image equals the data that the node reads. Within a step, it lacks the records that were written
/// after the message being checked. Most handlers write first and send afterwards, so the two seldom differ. The image
/// is therefore created only when they differ for the first time.
#[derive(Clone, Debug)]
pub struct DurableShadow<S> {
    /// The image. It is kept once it exists.
    pub image: Option<S>,
    /// The number of records of the current step that the image already contains.
    pub folded: u32,
}

impl<S: Clone> DurableShadow<S> {
    /// Creates the image if it does not exist. `stable` is the data as the node reads it, with the first `written`
    /// records of the step.
    #[cold]
    pub fn keep(&mut self, stable: &S, written: u32) {
        if self.image.is_none() {
            (self.image, self.folded) = (Some(stable.clone()), written);
        }
    }
}
