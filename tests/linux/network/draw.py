"""Draws the chart of loss in the README. It needs matplotlib.

usage: draw.py PROGRAM FOLDER PICTURE

FOLDER has the trials of `compare.py PROGRAM FOLDER known`.
"""

import sys
from pathlib import Path

import predict
from compare import SEEDS, figures, trial, trials_of
from conditions import KNOWN, condition
from matplotlib import pyplot


def served(trials):
    return 100 * figures(trials)["served"]


def main(program, folder, picture):
    pyplot.rcParams.update({"svg.hashsalt": "0", "svg.fonttype": "none", "font.family": "sans-serif"})
    figure, axes = pyplot.subplots(figsize=(7.2, 3.6), layout="constrained")

    losses = range(0, 31, 5)
    for transport, label, style in [("messages", "whole messages are lost", ":"), ("tcp", "over TCP", "-")]:
        settings = {"transport": transport}
        runs = [[predict.of_cluster(program, condition("etcd", loss=loss), seed, settings=settings)
                 for seed in range(SEEDS)] for loss in losses]
        axes.plot(losses, [served(some) for some in runs], style, label=f"raft/like-etcd, {label}")

    measured = [it for it in KNOWN if it["system"] == "etcd" and not it["fault"]]
    trials = {it["loss"]: [trial(it, turn, Path(folder)) for turn in range(trials_of(it))] for it in measured}
    for loss, some in trials.items():
        axes.plot([loss] * len(some), [served([one]) for one in some], ".", color="grey", alpha=0.6)
    means = [served(some) for some in trials.values()]
    axes.plot(list(trials), means, "D", color="black", label="the real etcd: its mean, and each trial")

    axes.set(xlabel="loss between three members, in %", ylabel="writes served within 1 s, in %", ylim=(-3, 103))
    axes.spines[["top", "right"]].set_visible(False)
    axes.legend(frameon=False, loc="lower left")
    figure.savefig(picture, metadata={"Date": None, "Creator": None})


if __name__ == "__main__":
    main(*sys.argv[1:])
