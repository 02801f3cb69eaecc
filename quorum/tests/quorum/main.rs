//! Compares the results with brute force over all subsets, on random systems of up to ten replicas. Also tests known results from
//! the literature.

mod brute;
mod changes;
mod known_answers;
mod loads;
mod measures;
mod verdicts;
